package dev.funes.replication.apply;

import dev.funes.cluster.PartitionId;
import dev.funes.replication.command.CompactionCommand;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.disk.Partitions;
import dev.funes.state.KeyedState;
import java.io.IOException;

/** Applies the rewrites of segments. Apply thread only. */
final class CompactionApplier implements AutoCloseable {
  CompactionApplier(Partitions partitions, KeyedState keyed, EntryChanges changes) {}

  /** Runs before the commands of each entry. */
  void beginEntry(long term, long index, long timeMillis) throws IOException {}

  Applied apply(CompactionCommand command) throws IOException {
    return new Outcome.Done();
  }

  /** Forgets a partition that was dropped. */
  void dropped(PartitionId partition) throws IOException {}

  @Override
  public void close() {}
}
