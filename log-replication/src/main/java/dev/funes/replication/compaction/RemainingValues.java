package dev.funes.replication.compaction;

import dev.funes.cluster.Topic;
import dev.funes.collect.LruCache;
import java.io.IOException;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys that have a value in any partition of a topic that has grown. Their tombstones
 * must stay, or the value in a key's previous partition would be its latest record again.
 *
 * <p>A scan serves all tombstones that a pass had reached before it began, so a node scans a topic
 * about once in each {@code delete.retention.ms}. Only the compactor's thread uses it.
 */
public final class RemainingValues {
  private static final int ENTRY_BYTES = 128;
  private static final long RECHECK_MILLIS_MIN = TimeUnit.HOURS.toMillis(1);

  /** A failed scan is repeated after this multiple of its duration. */
  private static final int BACKOFF_FACTOR = 10;

  private static final int FAILURES_MAX = 1_000;

  /** Reads whole topics, also from other nodes. */
  public interface Source {
    /**
     * Blocks until it has visited the key of each value that was acknowledged before the call.
     *
     * @param keys must be thread-safe
     * @param pace receives the bytes that were read, on the calling thread
     */
    void scan(Topic topic, Consumer<byte[]> keys, IntConsumer pace) throws IOException;
  }

  private record Scan(long startMillis, KeyFilter keys) {}

  private record Failure(long retryMillis, String problem) {}

  private final InstantSource clock;
  private final int filterBytesMax;
  private final LruCache<Long, Scan> scans;
  private final LruCache<Long, Failure> failures = new LruCache<>(FAILURES_MAX, _ -> 1);

  /** Keeps up to half of these bytes. A scan takes the rest, while no key map exists. */
  RemainingValues(InstantSource clock, int keyMapBytes) {
    this.clock = clock;
    this.filterBytesMax = keyMapBytes / 4;
    this.scans =
        new LruCache<>(keyMapBytes / 2, scan -> Math.max(ENTRY_BYTES, scan.keys.sizeBytes()));
  }

  /** How often the tombstones that had to stay are checked again. */
  static long recheckMillis(Topic topic) {
    return Math.max(RECHECK_MILLIS_MIN, topic.deleteRetentionMillis());
  }

  int sizeBytes() {
    return Math.toIntExact(scans.weight());
  }

  /** Returns a test for the keys whose expired tombstones the pass must keep. */
  Predicate<byte[]> find(Topic topic, PassPlan plan, PassHost host, @Nullable Source source)
      throws IOException {
    if (!topic.mayHaveGrown() || plan.expired().isEmpty()) {
      return _ -> false;
    }
    if (source == null) {
      throw PassStopped.cancelled("the node is starting");
    }
    Scan scan = scans.get(topic.topicId());
    if (scan == null
        || scan.startMillis <= plan.expired().getLast().passMillis()
        || clock.millis() - scan.startMillis >= recheckMillis(topic)) {
      scan = scan(topic, host, source);
      scans.put(topic.topicId(), scan);
    }
    return scan.keys::mayContain;
  }

  private Scan scan(Topic topic, PassHost host, Source source) throws IOException {
    Failure last = failures.get(topic.topicId());
    if (last != null && clock.millis() < last.retryMillis) {
      throw new IOException(last.problem);
    }
    Scan scan = new Scan(clock.millis(), new KeyFilter(filterBytesMax));
    try {
      source.scan(topic, scan.keys::add, host::read);
    } catch (IOException e) {
      long retryMillis = scan.startMillis + BACKOFF_FACTOR * (clock.millis() - scan.startMillis);
      failures.put(topic.topicId(), new Failure(retryMillis, String.valueOf(e.getMessage())));
      throw e;
    }
    scan.keys.shrink();
    return scan;
  }
}
