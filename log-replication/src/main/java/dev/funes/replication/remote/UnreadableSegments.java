package dev.funes.replication.remote;

import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionTier;
import dev.funes.log.RemoteSegment;
import dev.funes.replication.disk.LocalPartitions.Partition;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** The remote segments that this node has failed to read, until it can read them. Thread-safe. */
public final class UnreadableSegments {
  private static final int FAILED_RETRIES_MAX = 8;

  /**
   * The unreadable segments of a topic.
   *
   * @param problem the partition and offsets of the first run of them, and the cause
   */
  public record OfTopic(long topicId, int segments, String problem) {}

  private record Failure(String reason, RemoteCache.Download<?> read, long nanos) {}

  private final Map<String, Failure> failures = new ConcurrentHashMap<>();

  /** Runs a read of the segment with this key, and remembers it if it fails. */
  <T> T track(String key, RemoteCache.Download<T> read) throws IOException {
    try {
      return read.run();
    } catch (IOException e) {
      failures.put(key, new Failure(String.valueOf(e.getMessage()), read, System.nanoTime()));
      throw e;
    }
  }

  /** Records a segment as unreadable until the read succeeds. */
  void add(String key, String reason, RemoteCache.Download<?> read) {
    failures.putIfAbsent(key, new Failure(reason, read, System.nanoTime()));
  }

  boolean isEmpty() {
    return failures.isEmpty();
  }

  /**
   * Removes the segments that these partitions no longer have, and retries the others in turn.
   * Blocks.
   */
  void retry(Collection<Partition> partitions) {
    Set<String> dropped = new HashSet<>(failures.keySet());
    for (Partition partition : partitions) {
      PartitionTier tier = partition.log().tier();
      tier.segments().forEach(segment -> dropped.remove(tier.key(segment)));
    }
    failures.keySet().removeAll(dropped);
    var oldestFirst =
        failures.entrySet().stream()
            .sorted(Comparator.comparingLong(each -> each.getValue().nanos()))
            .toList();
    int failed = 0;
    for (var each : oldestFirst) {
      try {
        var _ = track(each.getKey(), each.getValue().read());
        failures.remove(each.getKey(), each.getValue());
      } catch (IOException e) {
        if (++failed == FAILED_RETRIES_MAX) {
          return;
        }
      }
    }
  }

  List<OfTopic> byTopic(Collection<Partition> partitions) {
    Map<Long, OfTopic> topics = new TreeMap<>();
    partitions.stream()
        .sorted(Comparator.comparing(Partition::id))
        .flatMap(each -> describe(each).stream())
        .forEach(each ->
            topics.merge(
                each.topicId(),
                each,
                (a, b) -> new OfTopic(a.topicId(), a.segments() + b.segments(), a.problem())));
    return List.copyOf(topics.values());
  }

  private Optional<OfTopic> describe(Partition partition) {
    PartitionTier tier = partition.log().tier();
    int count = 0;
    long from = 0;
    long to = 0;
    String reason = "";
    for (RemoteSegment segment : tier.segments()) {
      Failure failure = failures.get(tier.key(segment));
      if (failure == null) {
        continue;
      }
      if (count == 0) {
        from = Math.max(segment.baseOffset(), tier.startOffset());
        reason = failure.reason();
      }
      if (count == 0 || segment.baseOffset() == to) {
        to = segment.nextOffset();
      }
      count++;
    }
    PartitionId id = partition.id();
    return count == 0
        ? Optional.empty()
        : Optional.of(
            new OfTopic(
                id.topicId(),
                count,
                "partition %d, offsets %d to %d: %s"
                    .formatted(id.partition(), from, to - 1, reason)));
  }
}
