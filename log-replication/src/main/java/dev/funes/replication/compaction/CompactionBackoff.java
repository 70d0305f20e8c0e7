package dev.funes.replication.compaction;

import dev.funes.cluster.PartitionId;
import dev.funes.concurrent.Backoff;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The partitions whose last pass failed, each with an exponential backoff. Thread-safe. */
final class CompactionBackoff {
  private static final Backoff BACKOFF_NANOS =
      new Backoff(TimeUnit.SECONDS.toNanos(1), TimeUnit.MINUTES.toNanos(1));

  private record Failure(String problem, long atNanos, long backoffNanos) {}

  private final LongSupplier nanos;
  private final Map<PartitionId, Failure> failures = new HashMap<>();
  private long total;

  CompactionBackoff(LongSupplier nanos) {
    this.nanos = nanos;
  }

  synchronized void add(PartitionId id, String problem) {
    Failure last = failures.get(id);
    long backoff = BACKOFF_NANOS.next(last == null ? 0 : last.backoffNanos);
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
