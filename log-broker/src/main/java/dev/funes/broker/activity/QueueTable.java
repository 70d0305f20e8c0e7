package dev.funes.broker.activity;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueSample;
import dev.funes.proto.v1.QueueThroughput;
import dev.funes.proto.v1.QueuesSample;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The figures of all queues, as the leaders of their partitions reported them.
 *
 * @param sums by queue id
 */
record QueueTable(Map<Long, QueueSample> sums) {
  /** Takes at most one report for each Raft group. */
  static QueueTable of(List<QueuesSample> reports) {
    Map<Long, QueueSample> sums = new HashMap<>();
    for (QueuesSample report : reports) {
      report.getQueuesMap().forEach((id, sample) -> sums.merge(id, sample, QueueTable::sum));
    }
    return new QueueTable(sums);
  }

  /** Returns null if a partition is unknown. */
  @Nullable QueueSample find(Queue queue, ClusterView view) {
    QueueSample sum = sums.get(queue.getQueueId());
    Topic topic = view.topic(queue.getTopicId());
    return sum != null && topic != null && sum.getPartitionCount() >= topic.partitionCount()
        ? sum
        : null;
  }

  /** Returns the known rates of the visible queues, by name. */
  Map<String, QueueThroughput> rates(
      Collection<Queue> queues, ClusterView view, ActivityVisibility visible) {
    Map<String, QueueThroughput> rates = new HashMap<>();
    for (Queue queue : queues) {
      QueueSample sample = find(queue, view);
      if (sample != null && visible.includesQueue(queue)) {
        rates.put(queue.getName(), sample.getRates());
      }
    }
    return rates;
  }

  private static QueueSample sum(QueueSample a, QueueSample b) {
    long earlier = Math.min(a.getOldestMillis(), b.getOldestMillis());
    return QueueSample.newBuilder()
        .setPartitionCount(a.getPartitionCount() + b.getPartitionCount())
        .setReady(a.getReady() + b.getReady())
        .setLeased(a.getLeased() + b.getLeased())
        .setDelayed(a.getDelayed() + b.getDelayed())
        .setOldestMillis(earlier > 0 ? earlier : Math.max(a.getOldestMillis(), b.getOldestMillis()))
        .setRates(sum(a.getRates(), b.getRates()))
        .build();
  }

  private static QueueThroughput sum(QueueThroughput a, QueueThroughput b) {
    return QueueThroughput.newBuilder()
        .setIncomingRecords(a.getIncomingRecords() + b.getIncomingRecords())
        .setDeliveredRecords(a.getDeliveredRecords() + b.getDeliveredRecords())
        .setAckedRecords(a.getAckedRecords() + b.getAckedRecords())
        .build();
  }
}
