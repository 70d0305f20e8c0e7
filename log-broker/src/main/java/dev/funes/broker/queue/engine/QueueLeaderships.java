package dev.funes.broker.queue.engine;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupGrowth;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.Queue;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.node.Replica;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Follows which Raft groups this node leads, and which queues and partitions they have.
 * Thread-safe.
 */
final class QueueLeaderships {
  private final EngineContext context;
  private final Map<RaftGroupId, QueueLeadership> led = new ConcurrentHashMap<>();

  // Guarded by this.
  private boolean closed;

  QueueLeaderships(EngineContext context) {
    this.context = context;
  }

  void start() {
    Replica replica = context.replica();
    replica.addLeadershipListener(id -> later(() -> update(id)));
    replica.addPartitionListener(partition -> later(() -> partitionChanged(partition)));
    context.queues().addListener((before, after) -> later(() -> queueChanged(before, after)));
    replica.dataGroups().forEach(group -> update(group.id()));
  }

  Collection<QueueLeadership> all() {
    return led.values();
  }

  /** Returns null unless this node leads the Raft group. */
  @Nullable QueueLeadership find(RaftGroupId id) {
    QueueLeadership known = led.get(id);
    if (known == null || !known.isCurrent()) {
      update(id);
      return led.get(id);
    }
    return known;
  }

  /** Returns null unless this node leads the partition and runs the queue. */
  @Nullable QueueRunner runner(long queueId, PartitionId partition) {
    QueueLeadership leadership = find(context.replica().placement().raftGroupOf(partition));
    return leadership == null ? null : leadership.find(queueId);
  }

  /** Throws a {@link BrokerException} unless this node leads the Raft group. */
  QueueLeadership require(int raftGroup) {
    if (raftGroup < 1 || raftGroup > RaftGroupGrowth.RAFT_GROUPS_MAX) {
      throw new BrokerException(
          BrokerErrors.invalid("raft_group", "data Raft group " + raftGroup + " does not exist"));
    }
    if (raftGroup > context.replica().placement().dataRaftGroupCount()) {
      // It may have just been added.
      throw new BrokerException(BrokerErrors.notLeader(context.replica().placement(), null));
    }
    RaftGroupId id = new RaftGroupId(raftGroup);
    QueueLeadership leadership = find(id);
    if (leadership == null) {
      throw new BrokerException(QueueLeadership.notLeader(context.replica(), id));
    }
    return leadership;
  }

  synchronized void close() {
    closed = true;
    all().forEach(QueueLeadership::end);
    led.clear();
  }

  private synchronized void update(RaftGroupId id) {
    DataGroup group = context.replica().dataGroup(id);
    QueueLeadership known = led.get(id);
    if (known != null) {
      if (known.isCurrent() && known.group().equals(group)) {
        return;
      }
      led.remove(id);
      known.end();
    }
    if (!closed && group != null && group.leads()) {
      QueueLeadership leadership = new QueueLeadership(context, group);
      led.put(id, leadership);
      leadership.start();
    }
  }

  private void partitionChanged(PartitionId partition) {
    RaftGroupId group = context.replica().placement().raftGroupOf(partition);
    for (QueueLeadership leadership : all()) {
      if (leadership.group().id().equals(group)
          || leadership.group().moves().of(partition) != null) {
        context.queues().ofTopic(partition.topicId()).forEach(leadership::refresh);
      }
    }
  }

  private void queueChanged(@Nullable Queue before, @Nullable Queue after) {
    for (QueueLeadership leadership : all()) {
      if (after != null) {
        leadership.refresh(after);
      } else if (before != null) {
        leadership.remove(before);
      }
    }
  }

  /** The notifications arrive on apply threads, which must not wait for a lock. */
  private void later(Runnable task) {
    context.timer().execute("update queue leadership", task);
  }
}
