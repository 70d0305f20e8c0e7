package dev.funes.replication.compaction;

import dev.funes.cluster.PartitionId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The partitions whose last pass failed, each with an exponential backoff. Thread-safe. */
final class CompactionBackoff {
  private static final long BACKOFF_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
  private static final long BACKOFF_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  private record Failure(String problem, long atNanos, long backoffNanos) {}

  private final LongSupplier nanos;
  private final Map<PartitionId, Failure> failures = new HashMap<>();
  private long total;

  CompactionBackoff(LongSupplier nanos) {
    this.nanos = nanos;
  }

  synchronized void add(PartitionId id, String problem) {
    Failure last = failures.get(id);
    long backoff =
        last == null ? BACKOFF_NANOS_MIN : Math.min(2 * last.backoffNanos, BACKOFF_NANOS_MAX);
    failures.put(id, new Failure(problem, nanos.getAsLong(), backoff));
    total++;
  }

  synchronized void clear(PartitionId id) {
    failures.remove(id);
  }

  synchronized void retainOnly(Set<PartitionId> ids) {
    failures.keySet().retainAll(ids);
  }

  synchronized boolean mayRetry(PartitionId id) {
    Failure last = failures.get(id);
    return last == null || nanos.getAsLong() - last.atNanos >= last.backoffNanos;
  }

  synchronized @Nullable String problem(PartitionId id) {
    Failure last = failures.get(id);
    return last == null ? null : last.problem;
  }

  synchronized int partitions() {
    return failures.size();
  }

  /** The number of failures since the start. */
  synchronized long total() {
    return total;
  }
}
