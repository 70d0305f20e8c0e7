package dev.funes.kafka.share;

import dev.funes.proto.v1.Queue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** One member's share session on this node: its epoch, partitions and holders. Thread-safe. */
final class ShareSession {
  static final int OPEN = 0;
  static final int CLOSE = -1;
  private static final int PARTITIONS_MAX = 10_000;

  /** A member id is no secret, so a session also belongs to its principal. */
  record Key(String principal, String group, String member) {}

  private final Key key;
  private final Map<Long, SortedSet<Integer>> partitions = new LinkedHashMap<>();
  private final Map<Long, ShareHolder> holders = new HashMap<>();
  private volatile boolean closed;
  private @Nullable CompletableFuture<Void> waiting;
  private int nextEpoch = 1;
  private int partitionCount;
  private long fetches;

  ShareSession(Key key) {
    this.key = key;
  }

  Key key() {
    return key;
  }

  synchronized void advance(int epoch) {
    if (epoch != nextEpoch) {
      throw Errors.INVALID_SHARE_SESSION_EPOCH.exception(
          "expected ShareSessionEpoch %d, was %d".formatted(nextEpoch, epoch));
    }
    nextEpoch = nextEpoch == Integer.MAX_VALUE ? 1 : nextEpoch + 1;
  }

  synchronized void add(long topicId, int partition) {
    if (!partitions.containsKey(topicId)
        && partitions.size() >= ShareGroupHeartbeatHandler.TOPICS_MAX) {
      throw Errors.INVALID_REQUEST.exception(
          "a share session has at most " + ShareGroupHeartbeatHandler.TOPICS_MAX + " topics");
    }
    SortedSet<Integer> known = partitions.computeIfAbsent(topicId, _ -> new TreeSet<>());
    if (known.add(partition) && ++partitionCount > PARTITIONS_MAX) {
      var _ = forget(topicId, partition);
      throw Errors.INVALID_REQUEST.exception(
          "a share session has at most " + PARTITIONS_MAX + " partitions");
    }
  }

  /** Returns false if the session lacks the partition. Its records can still be acknowledged. */
  synchronized boolean forget(long topicId, int partition) {
    SortedSet<Integer> known = partitions.get(topicId);
    if (known == null || !known.remove(partition)) {
      return false;
    }
    partitionCount--;
    if (known.isEmpty()) {
      partitions.remove(topicId);
    }
    return true;
  }

  /** The partitions by topic id. Each fetch starts with another topic, so that none starves. */
  synchronized List<Map.Entry<Long, List<Integer>>> partitionsToFetch() {
    List<Map.Entry<Long, List<Integer>>> all = new ArrayList<>();
    partitions.forEach((topicId, indexes) -> all.add(Map.entry(topicId, List.copyOf(indexes))));
    Collections.rotate(all, (int) (fetches++ % Math.max(1, all.size())));
    return all;
  }

  synchronized @Nullable ShareHolder holder(long topicId) {
    return holders.get(topicId);
  }

  /** Returns the holder for the queue, which is opened if necessary. */
  synchronized ShareHolder holder(Queue queue, Supplier<ShareHolder> open) {
    if (closed) {
      throw Errors.NOT_LEADER_OR_FOLLOWER.exception("the share session was closed");
    }
    ShareHolder holder = holders.get(queue.getTopicId());
    if (holder == null || !holder.update(queue)) {
      if (holder != null) {
        var _ = holder.leave();
      }
      holder = open.get();
      holders.put(queue.getTopicId(), holder);
    }
    return holder;
  }

  /** Counts the records that are held, and ends the holders that are no longer needed. */
  synchronized int heldRecords() {
    int total = 0;
    for (long topicId : List.copyOf(holders.keySet())) {
      ShareHolder holder = Objects.requireNonNull(holders.get(topicId));
      int held = holder.heldRecords();
      total += held;
      if (held == 0 && !partitions.containsKey(topicId)) {
        holders.remove(topicId);
        var _ = holder.leave();
      }
    }
    return total;
  }

  /** The shortest lock duration of the session's queues. */
  synchronized OptionalLong lockMillis() {
    return holders.values().stream().mapToLong(ShareHolder::lockMillis).min();
  }

  /** Returns a future that completes when the session closes, or on the next call. */
  CompletableFuture<Void> interruption() {
    CompletableFuture<Void> next = new CompletableFuture<>();
    CompletableFuture<Void> previous;
    synchronized (this) {
      previous = closed ? next : waiting;
      waiting = next;
    }
    if (previous != null) {
      previous.complete(null);
    }
    return next;
  }

  boolean isClosed() {
    return closed;
  }

  /** Releases the session's records. The result never fails. */
  CompletableFuture<Void> close() {
    List<ShareHolder> ended;
    synchronized (this) {
      closed = true;
      ended = List.copyOf(holders.values());
      holders.clear();
      partitions.clear();
    }
    var _ = interruption();
    return CompletableFuture.allOf(
        ended.stream().map(ShareHolder::leave).toArray(CompletableFuture<?>[]::new));
  }
}
