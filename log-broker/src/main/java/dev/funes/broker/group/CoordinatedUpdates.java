package dev.funes.broker.group;

import dev.funes.broker.group.coordinator.GroupCoordinator;
import dev.funes.cluster.Placement;
import dev.funes.replication.command.OffsetUpdate;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Updates committed offsets through the coordinator, whether or not the group has members. */
final class CoordinatedUpdates implements OffsetUpdates {
  private final Supplier<Placement> placements;
  private final GroupCoordinator coordinator;

  CoordinatedUpdates(Supplier<Placement> placements, GroupCoordinator coordinator) {
    this.placements = placements;
    this.coordinator = coordinator;
  }

  @Override
  public CompletableFuture<Updated> update(String group, OffsetUpdate update) {
    return GroupProblems.mapped(placements.get(), coordinator.updateOffsets(group, update))
        .thenApply(updated -> new Updated(updated.historyId(), updated.changes()));
  }
}
