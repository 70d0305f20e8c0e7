package dev.funes.kafka.log;

import dev.funes.broker.Broker;
import dev.funes.broker.PollSpec;
import dev.funes.broker.Topology;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Topic;
import dev.funes.kafka.api.KafkaRequest;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Finds the followers in a consumer's {@code client.rack} (KIP-392). Thread-safe. */
final class NearbyReplicas {
  private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Broker broker;
  private final AtomicLong askedNanos = new AtomicLong(System.nanoTime() - REFRESH_NANOS);
  private volatile @Nullable Topology topology;

  NearbyReplicas(Broker broker) {
    this.broker = broker;
  }

  /**
   * Returns the node to read from, by index, for the partitions that this node leads and that have
   * an in-sync follower in the zone. It uses what this node already knows, so a fetch never waits.
   */
  Map<Integer, NodeId> choose(KafkaRequest request, String zone, List<PollSpec.Partition> wanted) {
    Topology known = zone.isEmpty() ? null : recent(request);
    ClusterView view = broker.view();
    if (known == null || isIn(zone, view, known.self())) {
      return Map.of();
    }
    Map<Integer, NodeId> chosen = new HashMap<>();
    for (int i = 0; i < wanted.size(); i++) {
      Topic topic = view.topic(wanted.get(i).topic());
      int partition = wanted.get(i).partition();
      Topology.Replicas replicas =
          topic == null || !topic.hasPartition(partition)
              ? null
              : known.raftGroups().get(view.placement().raftGroupOf(topic.partition(partition)));
      if (replicas != null && known.self().equals(replicas.leader())) {
        int index = i;
        replicas.inSync().stream()
            .filter(node -> isIn(zone, view, node))
            .filter(node -> known.address(node, request.listener()) != null)
            .findFirst()
            .ifPresent(node -> chosen.put(index, node));
      }
    }
    return Collections.unmodifiableMap(chosen);
  }

  private @Nullable Topology recent(KafkaRequest request) {
    long now = System.nanoTime();
    long asked = askedNanos.get();
    if (now - asked >= REFRESH_NANOS && askedNanos.compareAndSet(asked, now)) {
      var _ = broker.topology().describe(request.context()).thenAccept(next -> topology = next);
    }
    return topology;
  }

  private static boolean isIn(String zone, ClusterView view, NodeId node) {
    NodeEndpoint endpoint = view.placement().node(node);
    return endpoint != null && endpoint.zone().equals(zone);
  }
}
