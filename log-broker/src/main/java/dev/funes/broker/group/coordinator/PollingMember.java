package dev.funes.broker.group.coordinator;

import dev.funes.cluster.PartitionId;
import dev.funes.group.Member;
import dev.funes.group.OwnedPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which partitions a polling member may be consuming. Coordinator's thread only.
 *
 * <p>A partition is in use from the response that offers it until the member reports that it does
 * not own it. The report counts only if its epoch shows that the member has seen the withdrawal:
 * before that, the member may be about to start on the partition. A member that has never reported
 * the partition may be starting on it even then, because it completes one assignment before the
 * next. Its report counts only once it has all the partitions that it is to keep.
 */
final class PollingMember {
  private static final long NOT_WITHDRAWN = Long.MAX_VALUE;

  /** The epochs of the first response with the partition, and of the first one without it. */
  private record Use(long offeredEpoch, long withdrawnEpoch) {}

  private final Map<PartitionId, Use> inUse = new HashMap<>();

  /** The partitions of the last report. */
  private Set<PartitionId> reported = Set.of();

  private long epoch;
  private long lastSeenMillis;
  private boolean suspended;

  /** A member that consumes nothing. */
  PollingMember(long epoch, long nowMillis) {
    this.epoch = epoch;
    this.lastSeenMillis = nowMillis;
  }

  /**
   * A member that joined under an earlier coordinator. The record does not say when a partition was
   * withdrawn, so any report counts for those that are withdrawn already.
   */
  static PollingMember inherited(Member member, boolean paused, long epoch, long nowMillis) {
    PollingMember state = new PollingMember(epoch, nowMillis);
    member
        .held()
        .forEach((partition, held) ->
            state.inUse.put(
                partition,
                new Use(held.grantedGeneration(), paused || held.revoking() ? 0 : NOT_WITHDRAWN)));
    return state;
  }

  /** True if a later heartbeat has arrived, or the member still uses a grant that has ended. */
  boolean isStale(Member member, PollingHeartbeat heartbeat) {
    if (suspended || heartbeat.epoch() < epoch) {
      return true;
    }
    Set<PartitionId> owned = heartbeat.owned();
    return owned != null
        && owned.stream()
            .map(partition -> member.held().get(partition))
            .anyMatch(held -> held != null && held.grantedGeneration() > heartbeat.epoch());
  }

  /** Records a heartbeat, and returns true if it ends the use of a partition. */
  boolean onHeartbeat(long seenEpoch, @Nullable Set<PartitionId> owned, long nowMillis) {
    epoch = seenEpoch;
    lastSeenMillis = nowMillis;
    boolean isCurrent = owned != null && hasAllKept(owned, seenEpoch);
    Set<PartitionId> before = reported;
    reported = owned == null ? before : owned;
    return inUse
        .entrySet()
        .removeIf(each -> {
          Use use = each.getValue();
          boolean offerWasLost = use.offeredEpoch > seenEpoch;
          boolean dropped =
              use.withdrawnEpoch <= seenEpoch
                  && owned != null
                  && !owned.contains(each.getKey())
                  && (isCurrent || before.contains(each.getKey()));
          return offerWasLost || dropped;
        });
  }

  private boolean hasAllKept(Set<PartitionId> owned, long seenEpoch) {
    return inUse.entrySet().stream()
        .filter(each -> each.getValue().offeredEpoch <= seenEpoch)
        .filter(each -> each.getValue().withdrawnEpoch > seenEpoch)
        .allMatch(each -> owned.contains(each.getKey()));
  }

  /** Returns the assignment for a response with this epoch, and records it as sent. */
  List<PartitionId> offer(Member member, boolean paused, long generation) {
    inUse.keySet().retainAll(member.held().keySet());
    member
        .held()
        .forEach((partition, held) -> {
          Use use = inUse.get(partition);
          if (isOffered(held, paused)) {
            inUse.put(
                partition, new Use(use == null ? generation : use.offeredEpoch, NOT_WITHDRAWN));
          } else if (use != null && use.withdrawnEpoch == NOT_WITHDRAWN) {
            inUse.put(partition, new Use(use.offeredEpoch, generation));
          }
        });
    return member.held().entrySet().stream()
        .filter(each -> isOffered(each.getValue(), paused))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static boolean isOffered(OwnedPartition held, boolean paused) {
    return !paused && !held.revoking();
  }

  /** The revoked partitions that the member does not consume. */
  Set<PartitionId> releasable(Member member) {
    Set<PartitionId> partitions = new HashSet<>();
    member
        .held()
        .forEach((partition, held) -> {
          if (held.revoking() && !inUse.containsKey(partition)) {
            partitions.add(partition);
          }
        });
    return partitions;
  }

  /** True if the coordinator waits for the member to report that it has dropped a partition. */
  boolean owesReport() {
    return inUse.values().stream().anyMatch(use -> use.withdrawnEpoch != NOT_WITHDRAWN);
  }

  void suspend() {
    suspended = true;
    inUse.clear();
  }

  boolean isRunningSince(long millis) {
    return !suspended && lastSeenMillis >= millis;
  }
}
