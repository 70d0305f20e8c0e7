package dev.funes.broker.group.coordinator;

import dev.funes.replication.command.OffsetUpdate;
import dev.funes.state.HistoryEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Handles the kicks, pauses and offset resets of one group. Coordinator's thread only. */
final class OperatorRequests {
  private final LiveGroup group;
  private final CoordinatorSessions sessions;
  private final CoordinatorContext coordinator;
  private final List<CompletableFuture<OffsetsUpdated>> resets = new ArrayList<>();

  /** For each kicked member, the time until which a rejoin is rejected as kicked. */
  private final Map<String, Long> kickedUntil = new HashMap<>();

  OperatorRequests(LiveGroup group, CoordinatorSessions sessions, CoordinatorContext coordinator) {
    this.group = group;
    this.sessions = sessions;
    this.coordinator = coordinator;
  }

  boolean wasKicked(String memberId) {
    return kickedUntil.containsKey(memberId);
  }

  CompletableFuture<Void> kick(String memberOrInstanceId) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    group.submit(
        new GroupEvent.Kick(memberOrInstanceId),
        result -> {
          if (result instanceof EventResult.Kicked(String memberId, int sessionTimeoutMillis)) {
            sessions.end(memberId, GroupProblem.kicked());
            // A member that misses this notification will try to rejoin with its id.
            kickedUntil.put(memberId, coordinator.elapsedMillis() + sessionTimeoutMillis);
            done.complete(null);
          } else {
            done.completeExceptionally(
                GroupProblem.unknownMember(group.name(), memberOrInstanceId));
          }
        },
        done::completeExceptionally);
    return done;
  }

  CompletableFuture<Void> pause(boolean paused) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    group.submit(
        new GroupEvent.Pause(paused),
        result -> {
          if (result instanceof EventResult.Incompatible) {
            done.completeExceptionally(GroupProblem.classicMembers(group.name()));
          } else {
            done.complete(null);
          }
        },
        done::completeExceptionally);
    return done;
  }

  CompletableFuture<OffsetsUpdated> updateOffsets(OffsetUpdate update) {
    CompletableFuture<OffsetsUpdated> done = new CompletableFuture<>();
    group.submit(
        new GroupEvent.Reset(update),
        result -> {
          if (result instanceof EventResult.Resetting) {
            done.completeExceptionally(GroupProblem.resetting(group.name()));
          } else if (result instanceof EventResult.Incompatible) {
            done.completeExceptionally(GroupProblem.classicMembers(group.name()));
          } else {
            resets.add(done);
          }
        },
        done::completeExceptionally);
    return done;
  }

  void offsetsStored(long historyId, @Nullable HistoryEntry entry) {
    OffsetsUpdated updated =
        new OffsetsUpdated(historyId, entry == null ? List.of() : entry.changes());
    resets.forEach(each -> each.complete(updated));
    resets.clear();
  }

  void expireKicks() {
    long now = coordinator.elapsedMillis();
    if (kickedUntil.values().removeIf(until -> until <= now) && kickedUntil.isEmpty()) {
      group.evictWhenIdle();
    }
  }

  boolean isIdle() {
    return resets.isEmpty() && kickedUntil.isEmpty();
  }

  void close() {
    // The reset is part of the record, so the next coordinator completes it.
    GroupProblem unknown =
        GroupProblem.unknownOutcome("the coordinator changed while the reset was in progress");
    resets.forEach(each -> each.completeExceptionally(unknown));
  }
}
