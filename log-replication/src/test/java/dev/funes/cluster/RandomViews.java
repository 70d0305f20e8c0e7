package dev.funes.cluster;

import dev.funes.log.LogSettings;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Makes random changes to topics and their placement. */
public final class RandomViews {
  private RandomViews() {}

  /** Three data Raft groups, at a level that hashes partitions. */
  public static ClusterView empty() {
    return ClusterView.empty(
        Placement.of("c", List.of(new NodeEndpoint(new NodeId(1), "localhost", 1, 2))));
  }

  public static ClusterView next(ClusterView view, Random random) {
    if (random.nextInt(100) == 0) {
      return view.withFeatureLevel(FeatureLevel.SUPPORTED);
    }
    String name = "t" + random.nextInt(12);
    Topic topic = view.topic(name);
    if (topic == null) {
      return view.with(
          new Topic(name, view.lastTopicId() + 1, 1 + random.nextInt(4), LogSettings.DEFAULTS));
    }
    return switch (random.nextInt(4)) {
      case 0 -> view.without(topic);
      case 1 ->
          view.with(
              topic.with(topic.settings(), Map.of("retention.ms", "100" + random.nextInt(2))));
      case 2 ->
          view.with(new Topic(name, topic.topicId(), topic.partitionCount() + 1, topic.settings()));
      default -> moved(view, topic, topic.partition(random.nextInt(topic.partitionCount())));
    };
  }

  /** The same view, as loaded from a snapshot. */
  public static ClusterView restored(ClusterView view) {
    return ClusterView.of(
        view.placement(),
        view.members(),
        view.topics(),
        view.lastTopicId(),
        view.version(),
        view.featureLevel(),
        view.security());
  }

  private static ClusterView moved(ClusterView view, Topic topic, PartitionId id) {
    Placement placement = view.placement();
    RaftGroupId from = placement.raftGroupOf(id);
    var move =
        new PartitionMove(
            id, from, new RaftGroupId(1 + from.value() % 3), PartitionMove.Phase.COPYING, 1, 0);
    return view.with(
        placement.withPartitions(placement.partitions().switched(topic, move)), view.members());
  }
}
