package dev.funes.broker.group;

import dev.funes.replication.command.OffsetUpdate;
import dev.funes.state.OffsetChange;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Updates committed offsets on the group's coordinator. Thread-safe. */
@FunctionalInterface
interface OffsetUpdates {
  /**
   * The result of an update.
   *
   * @param historyId the id of the history entry that records it
   */
  record Updated(long historyId, List<OffsetChange> changes) {}

  /** Completes once the members have released the partitions and the update is committed. */
  CompletableFuture<Updated> update(String group, OffsetUpdate update);
}
