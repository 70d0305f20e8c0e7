package dev.funes.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Which node each partition is read from: the one that leads it, because it is the first to know
 * what is committed; the others hear of it with the next batch or heartbeat. Any other node does
 * when that one is not known or not there: it has a replica, or fetches from one.
 *
 * <p>Only the consumer's thread uses it.
 */
final class ReadRoutes {
  private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(30);
  // An election takes a few seconds.
  private static final long REFRESH_SOON_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final TopicMetadataCache routes;
  private final NodeConnections connections;
  // Avoided until the next look, however long the consumer takes to open its next stream.
  private final Set<ServerAddress> unreachable = new HashSet<>();
  private long refreshedAtNanos = System.nanoTime();
  private long refreshAtNanos = refreshedAtNanos + REFRESH_NANOS;
  private @Nullable ServerAddress fallbackNode; // Where what has no known leader is read.

  ReadRoutes(TopicMetadataCache routes, NodeConnections connections) {
    this.routes = routes;
    this.connections = connections;
  }

  /** Asks the cluster who leads, when that is not known; blocks for it. */
  Map<ServerAddress, List<TopicPartition>> of(Collection<TopicPartition> partitions, long now) {
    topics(partitions).forEach(this::load);
    ServerAddress anyNode = null;
    Map<ServerAddress, List<TopicPartition>> byNode = new LinkedHashMap<>();
    for (TopicPartition partition : partitions) {
      ServerAddress node = usableLeader(partition);
      if (node == null) {
        anyNode = anyNode == null ? connections.next() : anyNode;
        node = anyNode;
      }
      byNode.computeIfAbsent(node, absent -> new ArrayList<>()).add(partition);
    }
    fallbackNode = anyNode;
    if (anyNode != null) {
      refreshBy(now + REFRESH_SOON_NANOS);
    }
    return byNode;
  }

  /** The id of the topic at the last lookup; 0 when it is unknown. */
  long topicId(TopicPartition partition) {
    return routes.topicId(partition.topic());
  }

  /** No connection to this node could be opened. */
  void unreachable(ServerAddress address) {
    unreachable.add(address);
  }

  /** What was read came from a node that does not lead, or not any more. */
  void readFromFollower() {
    refreshBy(refreshedAtNanos + REFRESH_SOON_NANOS);
  }

  private void refreshBy(long atNanos) {
    if (refreshAtNanos - atNanos > 0) {
      refreshAtNanos = atNanos;
    }
  }

  /** True now and then: other nodes may lead meanwhile. */
  boolean isRefreshDue(long now) {
    return now - refreshAtNanos >= 0;
  }

  /** As {@link #of}, with nothing taken for known. */
  Map<ServerAddress, List<TopicPartition>> refresh(
      Collection<TopicPartition> partitions, long now) {
    refreshedAtNanos = now;
    refreshAtNanos = now + REFRESH_NANOS;
    if (fallbackNode != null) {
      connections.passOver(
          fallbackNode); // It may be cut off, and know of no leader for that reason.
    }
    unreachable.clear();
    invalidate(partitions);
    return of(partitions, now);
  }

  /** What is known of these may be wrong. */
  void invalidate(Collection<TopicPartition> partitions) {
    topics(partitions).forEach(routes::invalidate);
  }

  private @Nullable ServerAddress usableLeader(TopicPartition partition) {
    ServerAddress leader = routes.leader(partition);
    return leader != null && connections.isUsable(leader) && !unreachable.contains(leader)
        ? leader
        : null;
  }

  private void load(String topic) {
    try {
      routes.topic(topic);
    } catch (FunesException e) {
      // Whoever is asked to read it says what is wrong.
    }
  }

  private static Set<String> topics(Collection<TopicPartition> partitions) {
    Set<String> topics = new TreeSet<>();
    partitions.forEach(partition -> topics.add(partition.topic()));
    return topics;
  }
}
