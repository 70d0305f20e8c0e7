package dev.funes.replication.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import dev.funes.log.LogSettings;
import dev.funes.record.Compression;
import dev.funes.record.RecordBatchBuilder;
import dev.funes.replication.apply.OwnedRows;
import dev.funes.replication.apply.StateHarness;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.data.AheadAppends.Expiry;
import dev.funes.time.Moment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AheadAppendsTest {
  private static final PartitionId ID = new PartitionId(1, 0);
  private static final long NOW = 1_800_000_000_000L;
  private static final long AHEAD = NOW + 31_536_000_000L;
  private static final long RETENTION = 3_600_000;

  @TempDir Path directory;
  private StateHarness replica;
  private int index;

  @BeforeEach
  void appendByAWrongClockAndThenByARightOne() throws IOException {
    replica = new StateHarness(directory, Long.MAX_VALUE / 2);
    apply(NOW, new Command.PutPartition(ID, "t", new LogSettings(1 << 20, 60_000, RETENTION, -1)));
    append(AHEAD);
    append(NOW);
  }

  @AfterEach
  void close() {
    replica.abandon();
  }

  @Test
  void recordsExpireOneRetentionAfterTheirSightingUnderAnyLeader() throws IOException {
    sight(NOW);
    append(NOW + 1_000);

    Expiry expiry = expiry(newLeader(), NOW + 2_000);

    assertThat(expiry.startAt(NOW + RETENTION)).isZero();
    assertThat(expiry.startAt(NOW + RETENTION + 1)).as("not the later record").isEqualTo(2);
  }

  @Test
  void laterRecordsOfTheSameSegmentGetASightingOfTheirOwn() throws IOException {
    sight(NOW);
    append(NOW + 1_000);
    apply(NOW + RETENTION, new Command.TrimBefore(ID, 2));

    sight(NOW + RETENTION);

    assertThat(expiry(newLeader(), NOW + RETENTION)).isEqualTo(new Expiry(3, NOW + 2 * RETENTION));
  }

  @Test
  void aSightingIsIgnoredAndDeletedIfTheSegmentWasRight() throws IOException {
    sight(NOW);
    AheadAppends leader = newLeader();

    assertThat(expiry(leader, AHEAD)).isEqualTo(Expiry.NEVER);
    apply(AHEAD, leader.changes(Moment.at(AHEAD)));

    assertThat(expiry(leader, NOW)).as("no sighting").isNull();
  }

  private void sight(long millis) throws IOException {
    AheadAppends leader = newLeader();
    assertThat(expiry(leader, millis)).isNull();
    apply(millis, leader.changes(Moment.at(millis)));
  }

  private Expiry expiry(AheadAppends leader, long millis) {
    return leader.expiry(ID, replica.log(ID), Moment.at(millis));
  }

  private AheadAppends newLeader() {
    return new AheadAppends(() -> new OwnedRows(replica.state.keyed().rows()), replica::log);
  }

  private void append(long millis) throws IOException {
    RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE, 1_024);
    assertThat(batch.append(NOW, null, new byte[1], List.of())).isTrue();
    apply(millis, new Command.Append(ID, batch.build()));
  }

  private void apply(long millis, Command command) throws IOException {
    replica.apply(index++, new DataEntry(millis, List.of(command)));
  }
}
