package dev.funes.client;

import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/** What a client knows of topics: how many partitions, and who leads them. Thread-safe. */
final class TopicRoutes {
  /** Long enough for some batches, and too short for a consumer to be without work. */
  private static final long STICKY_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

  /** One topic. */
  static final class Route {
    private final long topicId;
    private final AtomicReferenceArray<@Nullable ServerAddress> leaders;
    private volatile int sticky;
    private volatile long stickySinceNanos = System.nanoTime();
    private final AtomicLong stickyBytes = new AtomicLong();

    private Route(long topicId, int partitionCount) {
      this.topicId = topicId;
      this.leaders = new AtomicReferenceArray<>(partitionCount);
      this.sticky = ThreadLocalRandom.current().nextInt(partitionCount);
    }

    int partitionCount() {
      return leaders.length();
    }

    /**
     * Where a record without a key goes. They stay together for a while: that makes fewer, larger
     * batches, and small ones cost the nodes less one after the other in one raft group.
     */
    int stickyPartition(long recordBytes) {
      stickyBytes.getAndAdd(recordBytes);
      return sticky;
    }

    /** A batch of this partition was sealed: records without a key may go elsewhere now. */
    void sealed(int partition, int stickyBytesMax) {
      int count = partitionCount();
      long now = System.nanoTime();
      if (partition == sticky
          && count > 1
          && (stickyBytes.get() >= stickyBytesMax || now - stickySinceNanos >= STICKY_NANOS_MAX)) {
        stickyBytes.set(0);
        stickySinceNanos = now;
        sticky = (partition + 1) % count; // In turn, so that all raft groups have work.
      }
    }
  }

  private final TopicLookup lookup;
  private final Duration retryTimeout;
  private final ConcurrentHashMap<String, Route> routes = new ConcurrentHashMap<>();

  /**
   * @param retryTimeout how long to retry a lookup after transient failures
   */
  TopicRoutes(TopicLookup lookup, Duration retryTimeout) {
    this.lookup = lookup;
    this.retryTimeout = retryTimeout;
  }

  /** Finds a topic; asks the cluster the first time, and blocks for it. Throws FunesException. */
  Route topic(String name) {
    return topic(name, retryTimeout);
  }

  /** The same, with another retry timeout. */
  Route topic(String name, Duration most) {
    Route known = routes.get(name);
    if (known != null) {
      return known;
    }
    Route found = route(lookup.find(name, most));
    Route other = routes.putIfAbsent(name, found);
    return other == null ? found : other;
  }

  private static Route route(TopicDescription description) {
    Route route = new Route(description.topic().topicId(), description.topic().partitionCount());
    for (PartitionDescription partition : description.partitions()) {
      if (partition.leader() != null && partition.partition() < route.partitionCount()) {
        route.leaders.set(partition.partition(), partition.leader().server());
      }
    }
    return route;
  }

  /** The id of the topic at the last lookup; 0 when it is unknown. */
  long topicId(String topic) {
    Route route = routes.get(topic);
    return route == null ? 0 : route.topicId;
  }

  @Nullable ServerAddress leader(TopicPartition partition) {
    Route route = routes.get(partition.topic());
    return route == null || partition.partition() >= route.partitionCount()
        ? null
        : route.leaders.get(partition.partition());
  }

  void learn(TopicPartition partition, @Nullable ServerAddress leader) {
    Route route = routes.get(partition.topic());
    if (route != null && partition.partition() < route.partitionCount()) {
      route.leaders.set(partition.partition(), leader);
    }
  }

  /** See {@link Route#sealed}. */
  void sealed(TopicPartition partition, int stickyBytesMax) {
    Route route = routes.get(partition.topic());
    if (route != null) {
      route.sealed(partition.partition(), stickyBytesMax);
    }
  }

  /** The topic is not what it was; the next record asks the cluster again. */
  void invalidate(String topic) {
    routes.remove(topic);
  }
}
