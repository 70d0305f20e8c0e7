package dev.funes.gateway.publish;

import dev.funes.broker.SharedAppendLimits;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The partition publishers that wait for a {@link SharedRequest}, by Raft group. A Raft group has
 * one request in flight, so the batches that wait meanwhile all share the next one. A request that
 * takes several Raft entries does not count, because it would delay unrelated queues. Not
 * thread-safe.
 */
final class SharedLanes {
  /** With fewer copies, direct appends and leases in the record's entry save more. */
  private static final int COPIES_MIN = 3;

  private final Map<RaftGroupId, Set<PartitionPublisher>> waiting = new LinkedHashMap<>();
  private final Set<RaftGroupId> busy = new HashSet<>();
  private final Predicate<Topic> hasWindow;

  /**
   * @param hasWindow true for a topic that deduplicates, which only an ordinary append does
   */
  SharedLanes(Predicate<Topic> hasWindow) {
    this.hasWindow = hasWindow;
  }

  /** Returns for each copy of a message whether it should go into a shared request. */
  static boolean[] select(ClusterView view, List<MessageCopy> copies, int[] partitions) {
    boolean[] shared = new boolean[copies.size()];
    if (copies.size() < COPIES_MIN) {
      return shared;
    }
    var same = new IdentityHashMap<PublishRecord, Map<RaftGroupId, List<Integer>>>(2);
    for (int i = 0; i < shared.length; i++) {
      MessageCopy copy = copies.get(i);
      RaftGroupId group = view.placement().raftGroupOf(copy.topic().partition(partitions[i]));
      same.computeIfAbsent(copy.record(), _ -> new HashMap<>())
          .computeIfAbsent(group, _ -> new ArrayList<>())
          .add(i);
    }
    for (Map<RaftGroupId, List<Integer>> byGroup : same.values()) {
      for (List<Integer> indexes : byGroup.values()) {
        indexes.forEach(i -> shared[i] = indexes.size() >= COPIES_MIN);
      }
    }
    return shared;
  }

  /** Returns false if the publisher's next batch needs an ordinary append. */
  boolean add(PartitionPublisher publisher, ClusterView view) {
    PublishBatch next = publisher.unsent();
    if (next == null || !next.shares || next.deduplicates) {
      return false;
    }
    int partition = publisher.partition.partition();
    Topic topic = view.topic(publisher.partition.topic());
    if (topic == null
        || !topic.hasPartition(partition)
        || !SharedAppendLimits.accepts(topic)
        || hasWindow.test(topic)) {
      return false;
    }
    RaftGroupId group = view.placement().raftGroupOf(topic.partition(partition));
    waiting.computeIfAbsent(group, _ -> new LinkedHashSet<>()).add(publisher);
    return true;
  }

  /** Returns the next request, which now counts as in flight; null if there is none. */
  @Nullable SharedRequest take(
      Supplier<@Nullable PublisherIdentity> identities, boolean allowsLarge) {
    for (var lanes = waiting.entrySet().iterator(); lanes.hasNext(); ) {
      var lane = lanes.next();
      if (busy.contains(lane.getKey())) {
        continue;
      }
      SharedRequest request = new SharedRequest(lane.getKey());
      fill(request, lane.getValue(), identities, allowsLarge);
      if (lane.getValue().isEmpty()) {
        lanes.remove();
      }
      if (!request.parts().isEmpty()) {
        if (isQuick(request)) {
          busy.add(request.group);
        }
        return request;
      }
    }
    return null;
  }

  void completed(SharedRequest request) {
    if (isQuick(request)) {
      busy.remove(request.group);
    }
  }

  /**
   * Takes the first batch of every publisher, and further rounds while the request stays quick. A
   * publisher that cannot send leaves the lane, because a result or a timer visits it again.
   */
  private static void fill(
      SharedRequest request,
      Set<PartitionPublisher> lane,
      Supplier<@Nullable PublisherIdentity> identities,
      boolean allowsLarge) {
    long now = System.nanoTime();
    List<PartitionPublisher> round = new ArrayList<>();
    for (Iterator<PartitionPublisher> each = lane.iterator(); each.hasNext(); ) {
      PartitionPublisher publisher = each.next();
      PublishBatch next = publisher.unsent();
      if (next != null && ((next.isLarge() && !allowsLarge) || !request.fits(next))) {
        continue;
      }
      each.remove();
      if (start(request, publisher, identities, now, false)) {
        round.add(publisher);
      }
    }
    while (!round.isEmpty()
        && request.writtenBytes() + nextBytes(round) <= SharedAppendLimits.QUICK_BYTES_MAX) {
      round.removeIf(publisher -> !start(request, publisher, identities, now, true));
    }
  }

  private static boolean start(
      SharedRequest request,
      PartitionPublisher publisher,
      Supplier<@Nullable PublisherIdentity> identities,
      long now,
      boolean continues) {
    PublishBatch next = publisher.unsent();
    if (next == null || next.deduplicates || (continues && !request.fits(next))) {
      return false;
    }
    PartitionPublisher.Attempt attempt = publisher.nextShared(identities, now, continues);
    if (attempt != null) {
      request.add(publisher, attempt);
    }
    return attempt != null;
  }

  private static long nextBytes(List<PartitionPublisher> publishers) {
    long bytes = 0;
    for (PartitionPublisher publisher : publishers) {
      PublishBatch next = publisher.unsent();
      bytes += next == null ? 0 : next.bytes;
    }
    return bytes;
  }

  private static boolean isQuick(SharedRequest request) {
    return request.writtenBytes() <= SharedAppendLimits.QUICK_BYTES_MAX;
  }
}
