package dev.funes.broker.move;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.log.LogSettings;
import dev.funes.replication.command.Command;
import dev.funes.replication.metadata.AppliedMetadata;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;

/**
 * The metadata, three data Raft groups, a clock and an unreliable network, all on one thread. The
 * replicas of a Raft group share one state.
 */
final class SimulatedCluster implements AutoCloseable {
  static final LogSettings SETTINGS = new LogSettings(LogSettings.SEGMENT_BYTES_MIN, 5_000, -1, -1);
  static final List<PartitionId> PARTITIONS = List.of(new PartitionId(1, 0), new PartitionId(1, 1));

  final AppliedMetadata metadata = new AppliedMetadata("orders", PARTITIONS.size(), SETTINGS);
  final List<SimulatedGroup> groups = new ArrayList<>();
  Catalog catalog = Catalog.EMPTY;
  long nowMillis = 1_000_000;
  int faultPercent;

  /** What the rest of the cluster does while a node waits. */
  Runnable meanwhile = () -> {};

  private final Random random;
  private final List<Runnable> delayed = new ArrayList<>();

  SimulatedCluster(Path directory, Random random) throws IOException {
    this.random = random;
    for (RaftGroupId id : placement().dataRaftGroups()) {
      groups.add(new SimulatedGroup(id, directory.resolve("group-" + id.value()), this::now));
    }
    PARTITIONS.forEach(id -> owner(id).apply(new Command.PutPartition(id, "orders", SETTINGS)));
  }

  Instant now() {
    return Instant.ofEpochMilli(nowMillis);
  }

  Placement placement() {
    return metadata.view().placement();
  }

  SimulatedGroup group(RaftGroupId id) {
    return groups.get(id.value() - 1);
  }

  SimulatedGroup owner(PartitionId id) {
    return group(placement().raftGroupOf(id));
  }

  /** Returns nothing if the command or its reply is lost or late. */
  <T> Optional<T> call(Supplier<T> command) {
    meanwhile.run();
    Optional<T> reply = Optional.empty();
    if (random.nextInt(100) >= faultPercent) {
      reply = Optional.of(command.get());
    } else if (random.nextBoolean()) {
      delay(() -> {
        var _ = command.get();
      });
    } else if (random.nextBoolean()) {
      var _ = command.get();
    }
    meanwhile.run();
    return reply;
  }

  void maybeRepeat(Runnable command) {
    if (random.nextInt(100) < 4 * faultPercent) {
      delay(command);
    }
  }

  void delay(Runnable command) {
    delayed.add(command);
  }

  /** Prefers recent commands, so that some others outlast several moves. False if there is none. */
  boolean deliverOne() {
    if (delayed.isEmpty()) {
      return false;
    }
    delayed
        .remove(random.nextBoolean() ? delayed.size() - 1 : random.nextInt(delayed.size()))
        .run();
    return true;
  }

  @Override
  public void close() throws IOException {
    for (SimulatedGroup group : groups) {
      group.close();
    }
  }
}
