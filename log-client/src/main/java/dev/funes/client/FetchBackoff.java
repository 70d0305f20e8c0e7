package dev.funes.client;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the partitions whose fetches are failing, and delays their retries with exponential
 * backoff.
 *
 * <p>Only the consumer's thread uses it.
 */
final class FetchBackoff {
  private static final long PAUSE_MILLIS_MIN = 20;
  private static final long PAUSE_MILLIS_MAX = 1_000;

  /** The retry state of partitions that failed together. */
  private static final class Retry {
    final long sinceNanos;
    final Set<ServerAddress> tried = new LinkedHashSet<>();
    int failures;
    long retryAtNanos;

    Retry(long sinceNanos) {
      this.sinceNanos = sinceNanos;
    }
  }

  private final long retryTimeoutNanos;
  private final WaitListener listener;
  private final Map<TopicPartition, Retry> retries = new HashMap<>();

  FetchBackoff(ClientConfig config, WaitListener listener) {
    this.retryTimeoutNanos = config.deliveryTimeout().toNanos();
    this.listener = listener;
  }

  /**
   * Records a failure of these partitions and schedules their retry.
   *
   * @throws FunesException if one of them has been failing for longer than the delivery timeout
   */
  void failed(
      Collection<TopicPartition> partitions, ServerAddress address, CallFailure failure, long now) {
    Retry retry = oldest(partitions);
    if (retry == null) {
      retry = new Retry(now);
    }
    retry.failures++;
    retry.tried.add(address);
    if (now - retry.sinceNanos > retryTimeoutNanos) {
      reset(partitions);
      throw failure.fromNode() ? failure.exception() : UnaryCalls.unreachable(retry.tried, failure);
    }
    listener.waiting(
        WaitReporter.describe(address, failure), Duration.ofNanos(now - retry.sinceNanos));
    long pauseMillis =
        Math.max(
            failure.retryAfterMillis(),
            Backoff.millis(retry.failures, PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX));
    retry.retryAtNanos = now + TimeUnit.MILLISECONDS.toNanos(pauseMillis);
    for (TopicPartition partition : partitions) {
      retries.put(partition, retry);
    }
  }

  private @Nullable Retry oldest(Collection<TopicPartition> partitions) {
    Retry oldest = null;
    for (TopicPartition partition : partitions) {
      Retry retry = retries.get(partition);
      if (retry != null && (oldest == null || retry.sinceNanos - oldest.sinceNanos < 0)) {
        oldest = retry;
      }
    }
    return oldest;
  }

  /** Clears the backoff of a partition that is readable again. */
  void reset(TopicPartition partition) {
    if (!retries.isEmpty()) {
      retries.remove(partition);
    }
  }

  void reset(Collection<TopicPartition> partitions) {
    partitions.forEach(this::reset);
  }

  /** Returns how long the partition has been failing, or 0 if it is not failing. */
  long failingNanos(TopicPartition partition, long now) {
    Retry retry = retries.get(partition);
    return retry == null ? 0 : now - retry.sinceNanos;
  }

  /** Returns the time until the next retry; 0 or less means now. */
  long pauseNanos(TopicPartition partition, long now) {
    Retry retry = retries.get(partition);
    return retry == null ? 0 : retry.retryAtNanos - now;
  }
}
