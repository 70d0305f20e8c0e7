package dev.funes.broker.dedup;

import dev.funes.broker.routing.TopicResolver;
import dev.funes.cluster.DeduplicationWindow;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.concurrent.Futures;
import dev.funes.replication.command.IdCommand;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.ids.IdRows;
import dev.funes.replication.ids.IdSummary;
import dev.funes.replication.node.Replica;
import dev.funes.state.StateClosedException;
import dev.funes.time.ClusterTime;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the ids that have left their windows, in the Raft groups that this node leads. Lookups
 * ignore such ids, so this only frees disk space. It visits only partitions that have had ids.
 * Thread-safe.
 *
 * <p>A mirror keeps its ids unless a copier adds to them, because a restored topic may get its
 * window only at the end.
 */
final class IdExpiry {
  /** An id stays this much longer, so that a quiet partition needs few commands. */
  private static final long SLACK_MILLIS = TimeUnit.SECONDS.toMillis(10);

  private final Replica replica;
  private final Function<Topic, DeduplicationWindow> windows;
  private final ClusterTime clock;
  private final Executor executor;

  /** The Raft groups that have a round in progress. Each has one command in flight. */
  private final Set<RaftGroupId> busy = ConcurrentHashMap.newKeySet();

  /** The topic ids of the mirrors whose ids expire. */
  private final Set<Long> copiedMirrors = ConcurrentHashMap.newKeySet();

  private volatile long storedIds;

  /**
   * @param executor may read rows
   */
  IdExpiry(
      Replica replica,
      Function<Topic, DeduplicationWindow> windows,
      ClusterTime clock,
      Executor executor) {
    this.replica = replica;
    this.windows = windows;
    this.clock = clock;
    this.executor = executor;
  }

  /** The ids of the partitions that this node led at the last sweep. */
  long storedIds() {
    return storedIds;
  }

  /** Lets the ids of a mirror expire, for as long as this node runs. */
  void include(Topic mirror) {
    copiedMirrors.add(mirror.topicId());
  }

  void sweep() {
    copiedMirrors.removeIf(topicId -> TopicResolver.isDeleted(replica.view(), topicId));
    long[] count = {0};
    for (DataGroup group : replica.dataGroups()) {
      if (group.readyTerm() < 0) {
        continue;
      }
      Queue<IdCommand.ExpireIds> due = new ArrayDeque<>();
      try {
        IdRows.forEachSummary(
            group.state().rows(),
            (partition, summary) -> {
              IdCommand.ExpireIds expiry = summary.count() == 0 ? null : expiry(group, partition);
              if (expiry != null) {
                count[0] += summary.count();
                if (summary.oldestMillis() < expiry.beforeMillis() - SLACK_MILLIS) {
                  due.add(expiry);
                }
              }
            });
      } catch (StateClosedException e) {
        continue; // The replica has been removed or replaced.
      }
      if (!due.isEmpty() && busy.add(group.id())) {
        proposeNext(group, due);
      }
    }
    storedIds = count[0];
  }

  /** Returns null unless the Raft group has the partition, and the topic's window is known. */
  private IdCommand.@Nullable ExpireIds expiry(DataGroup group, PartitionId partition) {
    Topic topic = replica.view().topic(partition.topicId());
    // A node that has just started may still have the window of an old snapshot.
    if (topic == null || !group.isViewSynced() || group.moves().isClosed(partition)) {
      return null;
    }
    boolean keepsAll =
        (MirrorIds.isMirror(replica, topic) && !copiedMirrors.contains(topic.topicId()))
            || MirrorIds.awaitsWindow(replica, topic, windows.apply(topic));
    long beforeMillis =
        keepsAll ? 0 : clock.moment().expiryMillis() - windows.apply(topic).millis();
    return new IdCommand.ExpireIds(partition, beforeMillis);
  }

  /** Partitions take turns until none has ids that are due. A failure ends the round. */
  private void proposeNext(DataGroup group, Queue<IdCommand.ExpireIds> due) {
    IdCommand.ExpireIds next = due.remove();
    var _ =
        Futures.call(() -> group.propose(next))
            .thenApplyAsync(
                outcome -> {
                  IdSummary left = IdRows.summary(group.state().rows(), next.partition());
                  IdCommand.ExpireIds again = expiry(group, next.partition());
                  if (again != null
                      && left.count() > 0
                      && left.oldestMillis() < again.beforeMillis() - SLACK_MILLIS) {
                    due.add(again);
                  }
                  return outcome instanceof Outcome.Done && !due.isEmpty();
                },
                executor)
            .whenComplete((continues, failure) -> {
              if (failure == null && continues) {
                proposeNext(group, due);
              } else {
                busy.remove(group.id());
              }
            });
  }
}
