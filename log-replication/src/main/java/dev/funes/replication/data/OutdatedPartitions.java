package dev.funes.replication.data;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the partitions that the leader of a data Raft group must create, update or drop. It checks
 * only those that have changed in the view or on the replica, or were outdated the last time.
 * Thread-safe.
 */
final class OutdatedPartitions {
  /** What the replica has applied. */
  interface Stored {
    /** The partitions that have a log or the state of a move. */
    Stream<PartitionId> all();

    boolean contains(PartitionId id);

    /** True if the log is missing or has other settings, and no move prevents changing that. */
    boolean needsPut(PartitionId id, Topic topic);
  }

  private final RaftGroupId group;
  private final Supplier<ClusterView> views;
  private final Stored stored;
  private final Set<PartitionId> unchecked = new ConcurrentSkipListSet<>();
  private final AtomicBoolean checksAll = new AtomicBoolean();
  private @Nullable ClusterView checked; // Guarded by this.

  OutdatedPartitions(RaftGroupId group, Supplier<ClusterView> views, Stored stored) {
    this.group = group;
    this.views = views;
    this.stored = stored;
  }

  /** Call it after the partition has changed on the replica. Never blocks. */
  void recheck(PartitionId id) {
    unchecked.add(id);
  }

  /** Never blocks. */
  void recheckAll() {
    checksAll.set(true);
  }

  synchronized List<PartitionId> find() {
    ClusterView view = views.get();

    if (checksAll.getAndSet(false) || checked == null) {
      Stream.concat(view.partitionsOf(group), stored.all()).forEach(unchecked::add);
    } else {
      view.changesSince(checked).stream()
          .map(TopicChange::topic)
          .flatMap(Topic::partitions)
          .forEach(unchecked::add);
    }
    checked = view;
    List<PartitionId> outdated = new ArrayList<>();
    for (PartitionId id : List.copyOf(unchecked)) {
      // A newer one stays, because the next view may be from after its deletion.
      if (!view.isNewer(id)) {
        unchecked.remove(id); // Before the check, so that a concurrent change adds it again.
        if (isOutdated(view, id)) {
          outdated.add(id);
        }
      }
    }
    unchecked.addAll(outdated);
    return outdated;
  }

  private boolean isOutdated(ClusterView view, PartitionId id) {
    Topic topic = view.topic(id.topicId());
    return topic == null
        ? stored.contains(id)
        : view.placement().raftGroupOf(id).equals(group) && stored.needsPut(id, topic);
  }
}
