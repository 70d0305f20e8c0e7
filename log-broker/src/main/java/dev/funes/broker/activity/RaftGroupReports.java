package dev.funes.broker.activity;

import dev.funes.broker.activity.PartitionTable.Row;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.GroupSample;
import dev.funes.proto.v1.GroupsSample;
import dev.funes.proto.v1.PartitionsSample;
import dev.funes.proto.v1.QueuesSample;
import dev.funes.proto.v1.SampleNodeRequest;
import dev.funes.proto.v1.TopicSample;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The newest report on each data Raft group. It keeps one per Raft group, not per node, so a change
 * of leadership counts nothing twice. A report stays valid long enough to bridge an election. Only
 * the sampling thread calls it.
 */
final class RaftGroupReports {
  static final int VALID_ROUNDS = 5;

  private record Held<T>(T sample, int round) {}

  private final Map<Integer, Held<PartitionsSample>> partitions = new HashMap<>();
  private final Map<Integer, Held<GroupsSample>> groups = new HashMap<>();
  private final Map<Integer, Held<QueuesSample>> queues = new HashMap<>();
  private final Map<PartitionId, Held<Row>> departed = new HashMap<>();
  private int round;

  void nextRound() {
    round++;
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
      partitions.put(sample.getRaftGroup(), new Held<>(sample, round));
      if (held != null) {
        keepDeparted(held.sample, sample);
      }
    }
  }

  /** The source of a move can drop a partition before the target reports it. */
  private void keepDeparted(PartitionsSample before, PartitionsSample now) {
    before
        .getTopicsMap()
        .forEach(
            (topicId, topic) -> {
              TopicSample current =
                  now.getTopicsOrDefault(topicId, TopicSample.getDefaultInstance());
              if (!topic.getPartitionsList().equals(current.getPartitionsList())) {
                for (int i = 0; i < topic.getPartitionsCount(); i++) {
                  PartitionId id = new PartitionId(topicId, topic.getPartitions(i));
                  if (Row.in(now, id) == null) {
                    departed.put(id, new Held<>(Row.of(topic, i), round));
                  }
                }
              }
            });
  }

  void offer(GroupsSample sample) {
    Held<GroupsSample> held = groups.get(sample.getRaftGroup());
    if (held != null && held.sample.getVersion() == sample.getVersion()) {
      groups.put(sample.getRaftGroup(), new Held<>(held.sample, round));
    } else if (!sample.getUnchanged()
        && (held == null || !isValid(held) || held.sample.getTerm() <= sample.getTerm())) {
      groups.put(sample.getRaftGroup(), new Held<>(sample, round));
    }
  }

  void offer(QueuesSample sample) {
    Held<QueuesSample> held = queues.get(sample.getRaftGroup());
    if (held == null || !isValid(held) || held.sample.getTerm() <= sample.getTerm()) {
      queues.put(sample.getRaftGroup(), new Held<>(sample, round));
    }
  }

  /** A request that names the samples which need not be sent again. */
  SampleNodeRequest request() {
    SampleNodeRequest.Builder request = SampleNodeRequest.newBuilder();
    partitions.forEach((id, held) -> request.putAppliedIndexes(id, held.sample.getAppliedIndex()));
    groups.forEach((id, held) -> request.putGroupVersions(id, held.sample.getVersion()));
    return request.build();
  }

  PartitionTable partitions(Placement placement) {
    Map<Integer, PartitionsSample> valid = new HashMap<>();
    partitions.forEach(
        (id, held) -> {
          if (isValid(held)) {
            valid.put(id, held.sample);
          }
        });
    Map<PartitionId, Row> rows = new HashMap<>();
    departed.forEach((id, held) -> rows.put(id, held.sample));
    return new PartitionTable(placement, valid, rows);
  }

  QueueTable queues() {
    return QueueTable.of(queues.values().stream().filter(this::isValid).map(Held::sample).toList());
  }

  /** All groups. Those without a recent report keep their names and topics, but have no lag. */
  List<GroupSample> groups() {
    List<GroupSample> all = new ArrayList<>();
    for (Held<GroupsSample> held : groups.values()) {
      held.sample.getGroupsList().forEach(each -> all.add(isValid(held) ? each : withoutLag(each)));
    }
    return all;
  }

  /** The Raft groups without a recent report on their consumer groups. */
  List<RaftGroupId> uncoordinated(Placement placement) {
    return placement.hashedRaftGroups().stream()
        .filter(
            id -> {
              Held<GroupsSample> held = groups.get(id.value());
              return held == null || !isValid(held);
            })
        .toList();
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
