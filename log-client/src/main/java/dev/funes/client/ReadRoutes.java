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
 * Chooses the node to fetch each partition from. It prefers the leader, because followers learn of
 * a commit only with the next batch or heartbeat. If the leader is unknown or unreachable, it uses
 * any other node, which has a replica or proxies the fetch.
 *
 * <p>Only the consumer's thread uses it.
 */
final class ReadRoutes {
  private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(30);
  // An election takes a few seconds.
  private static final long REFRESH_SOON_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final TopicMetadataCache routes;
  private final NodeConnections connections;
  // Avoided until the next refresh, however long the consumer takes to open its next stream.
  private final Set<ServerAddress> unreachable = new HashSet<>();
  private long refreshedAtNanos = System.nanoTime();
  private long refreshAtNanos = refreshedAtNanos + REFRESH_NANOS;
  private @Nullable ServerAddress fallbackNode; // for partitions without a usable leader

  ReadRoutes(TopicMetadataCache routes, NodeConnections connections) {
    this.routes = routes;
    this.connections = connections;
  }

  /** Groups partitions by node. Blocks to look up topics that are not cached. */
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

  /** Schedules an early refresh, because a response came from a follower. */
  void readFromFollower() {
    refreshBy(refreshedAtNanos + REFRESH_SOON_NANOS);
  }

  private void refreshBy(long atNanos) {
    if (refreshAtNanos - atNanos > 0) {
      refreshAtNanos = atNanos;
    }
  }

  /** Returns true periodically, because leadership may have moved. */
  boolean isRefreshDue(long now) {
    return now - refreshAtNanos >= 0;
  }

  /** Like {@link #of}, but discards the cached metadata first. */
  Map<ServerAddress, List<TopicPartition>> refresh(
      Collection<TopicPartition> partitions, long now) {
    refreshedAtNanos = now;
    refreshAtNanos = now + REFRESH_NANOS;
    if (fallbackNode != null) {
      connections.deprioritize(fallbackNode); // It may know no leader because it is partitioned.
    }
    unreachable.clear();
    invalidate(partitions);
    return of(partitions, now);
  }

  /** Discards the cached metadata of these partitions' topics. */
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
      // The fetch reports the error.
    }
  }

  private static Set<String> topics(Collection<TopicPartition> partitions) {
    Set<String> topics = new TreeSet<>();
    partitions.forEach(partition -> topics.add(partition.topic()));
    return topics;
  }
}
