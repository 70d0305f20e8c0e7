package dev.funes.replication.propose;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.record.RecordBatch;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.propose.BulkThrottle.Contention;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SmallProducersTest {

  private static final RaftGroupId GROUP = new RaftGroupId(1);
  private static final int LARGE = 64 << 10;

  private long nanos = Long.MAX_VALUE - 5; // System.nanoTime may overflow.
  private final SmallProducers producers = new SmallProducers(() -> nanos);

  private void append(long producerId, int bytes) {
    ByteBuffer batch = ByteBuffer.allocate(bytes);
    if (bytes >= RecordBatch.HEADER_BYTES) {
      batch.putLong(43, producerId);
    }
    Command append = new Command.Append(new PartitionId(1, 0), batch, Command.Append.ANY_OFFSET);
    producers.applied(GROUP, new DataEntry(0, List.of(append)));
  }

  private void appendMuch(long producerId) {
    for (int batch = 0; batch < 32; batch++) {
      append(producerId, LARGE);
    }
  }

  private void pass(long millis) {
    nanos += TimeUnit.MILLISECONDS.toNanos(millis);
  }

  @Test
  void aLowVolumeProducerStaysActiveForASecond() {
    assertThat(producers.contentionFor(GROUP)).isEqualTo(Contention.NONE);

    append(7, 100);

    assertThat(producers.contentionFor(GROUP)).isEqualTo(Contention.SAME_GROUP);
    pass(900);
    assertThat(producers.contentionFor(GROUP)).isEqualTo(Contention.SAME_GROUP);
    pass(200);
    assertThat(producers.contentionFor(GROUP)).isEqualTo(Contention.NONE);
  }

  @Test
  void aProducerInAnotherRaftGroupContendsForTheNode() {
    append(7, 100);

    assertThat(producers.contentionFor(new RaftGroupId(2))).isEqualTo(Contention.SAME_NODE);
    pass(1_100);
    assertThat(producers.contentionFor(new RaftGroupId(2))).isEqualTo(Contention.NONE);
  }

  @Test
  void oneSmallBatchDoesNotMakeAProducerLowVolume() {
    appendMuch(7);

    append(7, 100);

    assertThat(producers.contentionFor(GROUP)).isEqualTo(Contention.NONE);
    append(8, 100);
    assertThat(producers.contentionFor(GROUP)).isEqualTo(Contention.SAME_GROUP);
  }

  @Test
  void aBulkProducerCanBecomeLowVolumeAfterASecond() {
    appendMuch(7);
    pass(1_000);

    append(7, 100);

    assertThat(producers.contentionFor(GROUP)).isEqualTo(Contention.SAME_GROUP);
  }

  /** Its records accumulated during the delay. */
  @Test
  void aDelayedProducerStaysLowVolumeDespiteALargeBatch() {
    append(7, LARGE);
    assertThat(producers.contentionFor(GROUP)).isEqualTo(Contention.NONE);

    append(7, 100);

    assertThat(producers.contentionFor(GROUP)).isEqualTo(Contention.SAME_GROUP);
  }

  @Test
  void largeBatchesWithoutAProducerIdDoNotHideTheFirstProducers() {
    appendMuch(-1);

    append(0, 100);

    assertThat(producers.contentionFor(GROUP)).isEqualTo(Contention.SAME_GROUP);
  }

  /** Apply rejects it, and it must not harm the node. */
  @Test
  void aMalformedBatchIsIgnored() {
    append(7, 10);

    assertThat(producers.contentionFor(GROUP)).isEqualTo(Contention.NONE);
  }
}
