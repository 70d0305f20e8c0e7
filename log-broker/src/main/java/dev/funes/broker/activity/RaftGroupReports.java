package dev.funes.broker.activity;

import dev.funes.broker.activity.PartitionTable.Row;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.GroupSample;
import dev.funes.proto.v1.GroupsSample;
import dev.funes.proto.v1.PartitionsSample;
import dev.funes.proto.v1.QueueSample;
import dev.funes.proto.v1.QueuesSample;
import dev.funes.proto.v1.SampleNodeRequest;
import dev.funes.proto.v1.TopicSample;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The newest report on each data Raft group. It keeps one per Raft group, not per node, so a change
 * of leadership counts nothing twice. A report stays valid long enough to bridge an election. Only
 * the sampling thread calls it.
 */
final class RaftGroupReports {
  static final int VALID_ROUNDS = 5;

  private record Held<T>(T sample, int round) {}

  private final Map<Integer, Held<PartitionsSample>> partitions = new HashMap<>();
  private final ReceivedSamples<String, GroupSample> groups = new ReceivedSamples<>();
  private final ReceivedSamples<Long, QueueSample> queues = new ReceivedSamples<>();
  private Map<String, GroupSample> allGroups = Map.of();
  private QueueTable allQueues = new QueueTable(Map.of());
  private final Map<PartitionId, Held<Row>> departed = new HashMap<>();
  private Set<Long> changedTopics = new HashSet<>();
  private int round;

  void nextRound() {
    round++;
    groups.nextRound();
    queues.nextRound();
    changedTopics = new HashSet<>();
    departed.keySet().forEach(id -> changedTopics.add(id.topicId()));
    departed.values().removeIf(held -> !isValid(held));
  }

  void offer(PartitionsSample sample) {
    Held<PartitionsSample> held = partitions.get(sample.getRaftGroup());
    if (held != null && held.sample.getAppliedIndex() == sample.getAppliedIndex()) {
      partitions.put(sample.getRaftGroup(), new Held<>(held.sample, round));
    } else if (!sample.getUnchanged()
        && (held == null
            || !isValid(held)
            || held.sample.getAppliedIndex() < sample.getAppliedIndex())) {
      replace(held == null ? PartitionsSample.getDefaultInstance() : held.sample, sample);
    }
  }

  private void replace(PartitionsSample before, PartitionsSample report) {
    Set<Long> topics = new HashSet<>(report.getTopicsMap().keySet());
    PartitionsSample now = report;
    if (report.getBaseVersion() == 0) {
      topics.addAll(before.getTopicsMap().keySet());
    } else if (report.getBaseVersion() == before.getVersion()) {
      var merged = before.toBuilder().putAllTopics(report.getTopicsMap());
      report.getRemovedTopicsList().forEach(merged::removeTopics);
      topics.addAll(report.getRemovedTopicsList());
      now =
          merged.setAppliedIndex(report.getAppliedIndex()).setVersion(report.getVersion()).build();
    } else {
      return;
    }
    partitions.put(report.getRaftGroup(), new Held<>(now, round));
    changedTopics.addAll(topics);
    for (long topicId : topics) {
      keepDeparted(topicId, before, now);
    }
  }

  /** The source of a move can drop a partition before the target reports it. */
  private void keepDeparted(long topicId, PartitionsSample before, PartitionsSample now) {
    TopicSample topic = before.getTopicsOrDefault(topicId, TopicSample.getDefaultInstance());
    TopicSample current = now.getTopicsOrDefault(topicId, TopicSample.getDefaultInstance());
    if (!topic.getPartitionsList().equals(current.getPartitionsList())) {
      for (int i = 0; i < topic.getPartitionsCount(); i++) {
        PartitionId id = new PartitionId(topicId, topic.getPartitions(i));
        if (Row.in(now, id) == null) {
          departed.put(id, new Held<>(Row.of(topic, i), round));
        }
      }
    }
  }

  void offer(GroupsSample sample) {
    Map<String, GroupSample> byName = new HashMap<>();
    sample.getGroupsList().forEach(group -> byName.put(group.getGroup(), group));
    long base = sample.getUnchanged() ? sample.getVersion() : sample.getBaseVersion();
    groups.offer(
        sample.getRaftGroup(),
        sample.getTerm(),
        new VersionedSamples.Changes<>(
            sample.getVersion(), base, byName, sample.getRemovedGroupsList()));
  }

  void offer(QueuesSample sample) {
    queues.offer(
        sample.getRaftGroup(),
        sample.getTerm(),
        new VersionedSamples.Changes<>(
            sample.getVersion(),
            sample.getBaseVersion(),
            sample.getQueuesMap(),
            sample.getRemovedQueuesList()));
  }

  /** The topics whose partitions have new figures in this round. */
  Set<Long> changedTopics() {
    return changedTopics;
  }

  /** A request that names the samples which need not be sent again. */
  SampleNodeRequest request() {
    SampleNodeRequest.Builder request = SampleNodeRequest.newBuilder();
    partitions.forEach((id, held) -> request.putAppliedIndexes(id, held.sample.getAppliedIndex()));
    partitions.forEach((id, held) -> request.putPartitionVersions(id, held.sample.getVersion()));
    return request
        .putAllGroupVersions(groups.versions())
        .setAcceptsGroupChanges(true)
        .putAllQueueVersions(queues.versions())
        .build();
  }

  PartitionTable partitions(Placement placement) {
    Map<Integer, PartitionsSample> valid = new HashMap<>();
    partitions.forEach((id, held) -> {
      if (isValid(held)) {
        valid.put(id, held.sample);
      }
    });
    Map<PartitionId, Row> rows = new HashMap<>();
    departed.forEach((id, held) -> rows.put(id, held.sample));
    return new PartitionTable(placement, valid, rows);
  }

  QueueTable queues() {
    return allQueues;
  }

  /** All groups by name. */
  Map<String, GroupSample> groups() {
    return allGroups;
  }

  /** Updates {@link #queues}, and returns the ids of those that have changed. */
  Set<Long> mergeQueues() {
    Set<Long> changed = queues.takeChanged();
    allQueues = changed.isEmpty() ? allQueues : allQueues.with(changed, queues::valid);
    return changed;
  }

  /**
   * Updates {@link #groups}, and returns the names of those that have changed. Those without a
   * recent report keep their topics, but have no lag.
   */
  Set<String> mergeGroups() {
    Set<String> changed = groups.takeChanged();
    allGroups = changed.isEmpty() ? allGroups : new HashMap<>(allGroups); // Rounds share it.
    for (String name : changed) {
      Stream.concat(groups.valid(name), groups.stale(name).map(RaftGroupReports::withoutLag))
          .findFirst()
          .ifPresentOrElse(group -> allGroups.put(name, group), () -> allGroups.remove(name));
    }
    return changed;
  }

  /** The Raft groups without a recent report on their consumer groups. */
  List<RaftGroupId> uncoordinated(Placement placement) {
    return placement.hashedRaftGroups().stream().filter(id -> !groups.isValid(id.value())).toList();
  }

  private boolean isValid(Held<?> held) {
    return round - held.round <= VALID_ROUNDS;
  }

  private static GroupSample withoutLag(GroupSample group) {
    GroupSample.Builder stale = group.toBuilder().clearTopics();
    group.getTopicsList().forEach(lag -> stale.addTopicsBuilder().setTopicId(lag.getTopicId()));
    return stale.build();
  }
}
