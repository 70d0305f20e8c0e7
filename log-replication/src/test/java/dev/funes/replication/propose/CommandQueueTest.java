package dev.funes.replication.propose;

import static java.util.Collections.disjoint;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import dev.funes.record.Compression;
import dev.funes.record.RecordBatchBuilder;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.Append;
import dev.funes.replication.command.Command.TrimBefore;
import dev.funes.replication.command.CompactionCommand.RewriteChunk;
import dev.funes.replication.propose.CommandQueue.Pending;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CommandQueueTest {

  private static final PartitionId PARTITION = new PartitionId(1, 0);
  private static final PartitionId OTHER = new PartitionId(1, 1);
  private static final int LARGE = 60_000;
  private static final int BULK = 256 << 10;

  private final CommandQueue queue = new CommandQueue();

  @Test
  void theAppendsOfOneProducerToOnePartitionKeepTheirOrder() {
    List<Pending> sent = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      sent.add(add(PARTITION, 7, i % 3 == 0 ? LARGE : 100));
    }

    List<Pending> taken = new ArrayList<>();
    while (!queue.isEmpty()) {
      taken.addAll(queue.takeSmall(1_000));
      taken.addAll(queue.take(LARGE + 1_000));
    }

    assertThat(taken).containsExactlyElementsOf(sent);
    assertThat(queue.bytes()).isZero();
  }

  @Test
  void rewriteChunksAlternateWithLargeAppendsAndLetSmallOnesPass() {
    Pending one = add(new RewriteChunk(PARTITION, 0, 0, ByteBuffer.allocate(0)), LARGE);
    Pending two = add(new RewriteChunk(PARTITION, 0, LARGE, ByteBuffer.allocate(0)), LARGE);
    Pending large = add(PARTITION, 1, LARGE);
    Pending small = add(PARTITION, 2, 100);

    assertThat(queue.takeSmall(Long.MAX_VALUE)).containsExactly(small);
    assertThat(queue.take(LARGE)).containsExactly(one);
    assertThat(queue.take(Long.MAX_VALUE)).containsExactly(large, two);
  }

  @Test
  void producersAndPartitionsTakeTurns() {
    Pending one = add(PARTITION, 1, LARGE);
    Pending two = add(PARTITION, 1, LARGE);
    Pending three = add(PARTITION, 1, LARGE);
    Pending otherProducer = add(PARTITION, 2, LARGE);
    Pending otherPartition = add(OTHER, 1, LARGE);

    assertThat(queue.take(LARGE)).containsExactly(one);
    assertThat(queue.take(2 * LARGE)).containsExactly(otherProducer, otherPartition);
    assertThat(queue.take(3 * LARGE)).containsExactly(two, three);
  }

  @Test
  void aBulkProducerFillsAnEntryInItsTurn() {
    Pending one = add(PARTITION, 1, BULK);
    Pending other = add(OTHER, 1, BULK);
    Pending two = add(PARTITION, 1, BULK);
    Pending three = add(PARTITION, 1, BULK);

    assertThat(queue.take(2 * BULK)).containsExactly(one, two);
    assertThat(queue.take(2 * BULK)).containsExactly(other, three);
    assertThat(queue.isEmpty()).isTrue();
  }

  @Test
  void aSeriesOfNewProducersDoesNotStarveOneThatHasSent() {
    add(PARTITION, 1, BULK);
    Pending waiting = add(PARTITION, 1, BULK);
    List<Pending> taken = new ArrayList<>(queue.take(BULK));

    for (int producer = 2; producer < 12; producer++) {
      add(OTHER, producer, LARGE);
      taken.addAll(queue.take(LARGE));
    }

    assertThat(taken).contains(waiting);
  }

  @Test
  void smallAppendsGoAheadOfLargeOnes() {
    Pending one = add(PARTITION, 1, LARGE);
    Pending two = add(PARTITION, 2, LARGE);
    Pending small = add(PARTITION, 3, 100);
    Pending smallToo = add(PARTITION, 4, 100);

    assertThat(queue.take(2 * LARGE)).containsExactly(small, smallToo, one);
    assertThat(queue.take(2 * LARGE)).containsExactly(two);
  }

  @Test
  void smallAppendsAlternateWithLargeOnesThatFillAnEntry() {
    for (int i = 0; i < 30; i++) {
      add(PARTITION, 1, LARGE);
      add(PARTITION, 2, 100);
    }

    assertThat(Stream.generate(() -> queue.take(1_000).getFirst().sizeBytes()).limit(4))
        .containsExactly(LARGE, 100, LARGE, 100);
  }

  @Test
  void smallOnesCanBeTakenAlone() {
    Pending large = add(PARTITION, 1, LARGE);
    assertThat(queue.hasSmall()).isFalse();
    assertThat(queue.takeSmall(LARGE)).isEmpty();
    Pending small = add(PARTITION, 2, 100);

    assertThat(queue.hasSmall()).isTrue();
    assertThat(queue.takeSmall(LARGE)).containsExactly(small);
    assertThat(queue.take(LARGE)).containsExactly(large);
  }

  @Test
  void otherCommandsGoBeforeAppends() {
    Pending append = add(PARTITION, 1, 100);
    Pending trim = add(new TrimBefore(PARTITION, 3), 100);
    Pending trimToo = add(new TrimBefore(OTHER, 3), 100);

    assertThat(queue.take(150)).containsExactly(trim);
    assertThat(queue.takeSmall(1_000)).containsExactly(trimToo, append);
  }

  @Test
  void aCommandAboveTheSizeLimitIsTakenAlone() {
    Pending large = add(PARTITION, 1, LARGE);
    Pending small = add(OTHER, 1, 100);

    assertThat(queue.take(1_000)).containsExactly(large);
    assertThat(queue.take(1_000)).containsExactly(small);
    assertThat(queue.take(1_000)).isEmpty();
  }

  @Test
  void eachEntryHasPartsOfOneBatchAndOtherAppendsGoBetweenThem() {
    Pending bulk = add(PARTITION, 1, BULK);
    List<Pending> first = addParts(1, 1);
    List<Pending> second = addParts(2, 2);
    List<Pending> third = addParts(1, 3);
    Pending after = add(PARTITION, 1, 100);

    assertThat(queue.take(BULK)).containsExactly(bulk);
    assertThat(queue.take(1)).containsExactly(second.getFirst());
    Pending small = add(PARTITION, 3, 100);
    assertThat(queue.takeSmall(LARGE)).containsExactly(small);

    List<Pending> order = new ArrayList<>(List.of(second.getFirst()));
    while (!queue.isEmpty()) {
      List<Pending> entry = queue.take(Long.MAX_VALUE);
      assertThat(Stream.of(first, second, third).filter(each -> !disjoint(each, entry)))
          .hasSizeLessThan(2);
      order.addAll(entry);
    }
    assertThat(order)
        .isEqualTo(Stream.of(second, first, third, List.of(after)).flatMap(List::stream).toList());
  }

  private List<Pending> addParts(long producerId, long batchId) {
    ByteBuffer bytes = ByteBuffer.allocate(0);
    List<Pending> parts =
        Stream.<Command>of(
                new Command.BatchPart(batchId, 0, bytes),
                new Command.BatchPart(batchId, LARGE, bytes),
                new Command.AppendParts(PARTITION, batchId, 2 * LARGE, -1, -1))
            .map(part ->
                new Pending(
                    part,
                    part instanceof Command.BatchPart ? LARGE : 50,
                    0,
                    new CompletableFuture<>()))
            .toList();
    queue.addParts(append(PARTITION, producerId), parts);
    return parts;
  }

  private Pending add(PartitionId partition, long producerId, int sizeBytes) {
    return add(append(partition, producerId), sizeBytes);
  }

  private static Append append(PartitionId partition, long producerId) {
    RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 1_000);
    assertThat(builder.append(0, null, new byte[1], List.of())).isTrue();
    builder.producer(producerId, (short) 0, 0);
    return new Append(partition, builder.build());
  }

  /** The queue trusts the declared size. */
  private Pending add(Command command, int sizeBytes) {
    Pending pending = new Pending(command, sizeBytes, 0, new CompletableFuture<>());
    queue.add(pending);
    return pending;
  }
}
