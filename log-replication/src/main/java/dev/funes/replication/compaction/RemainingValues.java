package dev.funes.replication.compaction;

import dev.funes.cluster.Topic;
import dev.funes.collect.LruCache;
import java.io.IOException;
import java.time.InstantSource;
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

  /** Reads whole topics, also from other nodes. */
  public interface Source {
    /**
     * Blocks until it has visited the key of each value that was acknowledged before the call.
     *
     * @param keys called by one thread at a time
     * @param pace receives the bytes that were read, on the calling thread
     */
    void scan(Topic topic, Consumer<byte[]> keys, IntConsumer pace) throws IOException;
  }

  private record Scan(long startMillis, KeyFilter keys) {}

  private final InstantSource clock;
  private final int filterBytesMax;
  private final LruCache<Long, Scan> scans;

  /** Keeps up to half of these bytes. A scan takes the rest, while no key map exists. */
  RemainingValues(InstantSource clock, int keyMapBytes) {
    this.clock = clock;
    this.filterBytesMax = keyMapBytes / 4;
    this.scans = new LruCache<>(keyMapBytes / 2, scan -> ENTRY_BYTES + scan.keys.sizeBytes());
  }

  int sizeBytes() {
    return Math.toIntExact(scans.weight());
  }

  /** Returns a test for the keys whose expired tombstones the pass must keep. */
  Predicate<byte[]> find(Topic topic, PassPlan plan, PassHost host, @Nullable Source source)
      throws IOException {
    if (!topic.hasGrown() || plan.expired().isEmpty()) {
      return _ -> false;
    }
    if (source == null) {
      throw PassStopped.cancelled("the node is starting");
    }
    Scan scan = scans.get(topic.topicId());
    if (scan == null || scan.startMillis <= plan.expired().getLast().passMillis()) {
      scan = new Scan(clock.millis(), new KeyFilter(filterBytesMax));
      source.scan(topic, scan.keys::add, host::read);
      scan.keys.shrink();
      scans.put(topic.topicId(), scan);
    }
    return scan.keys::mayContain;
  }
}
