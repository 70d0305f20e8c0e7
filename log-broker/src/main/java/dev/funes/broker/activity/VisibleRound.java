package dev.funes.broker.activity;

import dev.funes.broker.ActivitySample;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.GetActivityResponse;
import dev.funes.proto.v1.GroupActivity;
import dev.funes.proto.v1.GroupSample;
import dev.funes.proto.v1.LagSample;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueSample;
import dev.funes.proto.v1.TopicActivity;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The part of a round that a principal may describe, with the topics of a current view. */
record VisibleRound(ActivityRound round, ClusterView view, ActivityVisibility visible)
    implements ActivitySample {
  @Override
  public GetActivityResponse cluster() {
    var response =
        GetActivityResponse.newBuilder()
            .setTimeMillis(round.timeMillis())
            .setRatesPartial(round.partial());
    if (visible.cluster()) {
      response.setRates(round.rates()).addAllNodes(round.nodes());
      if (!Double.isNaN(round.produceP99Millis())) {
        response.setProduceP99Millis(round.produceP99Millis());
      }
    }
    return response.build();
  }

  @Override
  public Totals totals() {
    List<GroupSample> groups = samples(_ -> true).toList();
    return new Totals(
        groups.size(),
        view.topics().stream()
            .filter(visible::includes)
            .map(round.partitions()::size)
            .filter(Objects::nonNull)
            .mapToLong(PartitionTable.Size::bytes)
            .sum(),
        groups.stream()
            .flatMap(group -> group.getTopicsList().stream())
            .filter(lag -> visible.includes(view.topic(lag.getTopicId())))
            .mapToLong(LagSample::getLagRecords)
            .sum());
  }

  @Override
  public TopicActivity topic(String name) {
    Topic topic = view.topic(name);
    return topic != null && visible.includes(topic)
        ? round.topic(topic)
        : TopicActivity.getDefaultInstance();
  }

  @Override
  public List<GroupActivity> groups(Predicate<String> names) {
    return described(group -> names.test(group.getGroup()));
  }

  @Override
  public List<GroupActivity> groupsOf(Set<Long> topicIds) {
    return described(group ->
        group.getTopicsList().stream().anyMatch(lag -> topicIds.contains(lag.getTopicId())));
  }

  @Override
  public Optional<QueueSample> queue(Queue queue) {
    return Optional.ofNullable(round.queues().find(queue, view))
        .filter(_ -> visible.includesQueue(queue));
  }

  private List<GroupActivity> described(Predicate<GroupSample> wanted) {
    return samples(wanted)
        .sorted(Comparator.comparing(GroupSample::getGroup))
        .map(group -> round.group(group, view, visible))
        .toList();
  }

  private Stream<GroupSample> samples(Predicate<GroupSample> wanted) {
    return round.groups().values().stream()
        .filter(group -> wanted.test(group) && visible.groups().test(group.getGroup()));
  }
}
