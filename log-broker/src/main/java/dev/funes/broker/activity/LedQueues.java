package dev.funes.broker.activity;

import dev.funes.broker.queue.engine.QueueEngine;
import dev.funes.broker.queue.engine.QueueStateFigures;
import dev.funes.broker.routing.RecordCounts;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.log.PartitionLog;
import dev.funes.proto.v1.QueueSample;
import dev.funes.proto.v1.QueuesSample;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.node.Replica;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Measures the queue partitions that this node leads. Only the sampling thread calls it. */
final class LedQueues {
  private record Shard(long queueId, RaftGroupId raftGroup) {}

  private final Replica replica;
  private final QueueEngine engine;
  private final InstantSource clock;
  private Map<Shard, QueueWindow> windows = new HashMap<>();

  LedQueues(Replica replica, QueueEngine engine, InstantSource clock) {
    this.replica = replica;
    this.engine = engine;
    this.clock = clock;
  }

  /** Returns one sample for each Raft group that has measured queues. */
  List<QueuesSample> sample() {
    long nanos = System.nanoTime();
    long nowMillis = clock.millis();
    Map<Shard, QueueWindow> current = new HashMap<>();
    Map<RaftGroupId, QueuesSample.Builder> samples = new HashMap<>();
    for (QueueStateFigures figures : engine.figures()) {
      DataGroup group = replica.dataGroup(figures.raftGroup());
      if (group == null || !group.leads() || figures.queue().getInternal()) {
        continue;
      }
      Shard shard = new Shard(figures.queue().getQueueId(), group.id());
      QueueWindow window = windows.computeIfAbsent(shard, _ -> new QueueWindow());
      current.put(shard, window);
      QueueSample sample =
          window.add(
              figures.partitions(), counter(group, figures.queue().getTopicId()), nanos, nowMillis);
      if (sample != null) {
        samples
            .computeIfAbsent(group.id(), _ -> emptySample(group))
            .putQueues(shard.queueId, sample);
      }
    }
    windows = current;
    return samples.values().stream().map(QueuesSample.Builder::build).toList();
  }

  private static QueuesSample.Builder emptySample(DataGroup group) {
    return QueuesSample.newBuilder()
        .setRaftGroup(group.id().value())
        .setTerm(group.status().term());
  }

  private static QueueWindow.RecordCounter counter(DataGroup group, long topicId) {
    return (partition, from, to) -> {
      PartitionId id = new PartitionId(topicId, partition);
      PartitionLog log = group.log(id);
      if (log == null || !group.hasMarkers(id)) {
        return to - from;
      }
      // Each offset that has left this node since the last reading counts as a record.
      long start = Math.clamp(log.localStartOffset(), from, to);
      return start - from + RecordCounts.stored(log, start, to);
    };
  }
}
