package dev.funes.replication.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.cluster.PartitionId;
import dev.funes.log.CorruptLogException;
import dev.funes.log.PartitionCheckpoint;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.TestCommands;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OfflineCheckpointTest {
  private static final PartitionId PARTITION = new PartitionId(1, 0);
  private static final Command PUT =
      new Command.PutPartition(PARTITION, "orders", TestCommands.SMALL);

  @TempDir Path directory;
  private int index;

  @Test
  void readsTheCheckpointOfACleanShutdown() throws IOException {
    StateHarness replica = new StateHarness(directory, Long.MAX_VALUE / 2);
    apply(replica, PUT);
    apply(replica, append("a"));
    assertThat(of("orders-0.1")).as("none yet").isEqualTo(PartitionCheckpoint.EMPTY);
    PartitionCheckpoint held = replica.log(PARTITION).checkpoint();
    replica.state.close();

    assertThat(of("orders-0.1")).isEqualTo(held);
    assertThat(of("orders-0.10")).as("another topic").isEqualTo(PartitionCheckpoint.EMPTY);
    assertThat(OfflineCheckpoint.of(directory.resolve("copy/orders-0.1"))).isNull();
  }

  @Test
  void distinguishesADroppedPartitionFromItsSuccessor() throws IOException {
    StateHarness replica = new StateHarness(directory, 1);
    apply(replica, PUT);
    replica.finishCheckpoints();
    apply(replica, append("first life"));
    replica.finishCheckpoints();
    PartitionCheckpoint held = replica.log(PARTITION).checkpoint();
    apply(replica, new Command.DropPartition(PARTITION));
    int dropped = index - 1;
    apply(replica, PUT);

    assertThat(of("orders-0.1.dropped-" + dropped)).isEqualTo(held);
    assertThat(of("orders-0.1")).isEqualTo(PartitionCheckpoint.EMPTY);
    replica.state.abandon();
  }

  @Test
  void rejectsACorruptCheckpoint() throws IOException {
    StateHarness replica = new StateHarness(directory, 1);
    apply(replica, PUT);
    replica.finishCheckpoints();
    replica.state.abandon();
    Path manifest = directory.resolve("checkpoints/0/manifest");
    assertThat(Files.exists(manifest)).isTrue();
    try (RandomAccessFile bytes = new RandomAccessFile(manifest.toFile(), "rw")) {
      bytes.setLength(20);
    }

    assertThatThrownBy(() -> of("orders-0.1"))
        .isInstanceOf(CorruptLogException.class)
        .hasMessageContaining(manifest.toString());
  }

  private @Nullable PartitionCheckpoint of(String partition) throws IOException {
    return OfflineCheckpoint.of(directory.resolve("partitions").resolve(partition));
  }

  private void apply(StateHarness replica, Command command) throws IOException {
    replica.apply(index++, new DataEntry(1_000, List.of(command)));
  }

  private static Command append(String value) {
    return new Command.Append(PARTITION, TestCommands.batch(value));
  }
}
