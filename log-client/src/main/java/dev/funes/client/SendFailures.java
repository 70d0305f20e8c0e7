package dev.funes.client;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Records why batches cannot be sent, so that {@link Producer#trouble()} can report it before the
 * delivery timeout. Only the sender's thread modifies it.
 */
final class SendFailures {

  private static final long UNRESPONSIVE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private volatile @Nullable FunesException current;

  private @Nullable FunesException last;

  /** Returns the latest failure since the last success, or null. Thread-safe. */
  @Nullable FunesException current() {
    return current;
  }

  /** Returns the latest failure, even if it was cleared. */
  @Nullable FunesException last() {
    return last;
  }

  void add(FunesException failure) {
    last = failure;
    current = failure;
  }

  void clear() {
    current = null;
  }

  /** Records a timeout if a request has had no response for {@link #UNRESPONSIVE_NANOS}. */
  void checkUnresponsive(ProducerIdSource ids, ProduceStreams streams, long now) {
    if (current != null) {
      return;
    }
    if (ids.silentNanos(now) >= UNRESPONSIVE_NANOS) {
      current = timeout("no producer id received from the cluster");
    }
    for (ProduceStream stream : streams.open()) {
      if (stream.silentNanos(now) >= UNRESPONSIVE_NANOS) {
        current = timeout(stream.address + " has not responded");
      }
    }
  }

  private static FunesException timeout(String what) {
    return new FunesException(
        ErrorCode.TIMEOUT,
        what + " for " + TimeUnit.NANOSECONDS.toSeconds(UNRESPONSIVE_NANOS) + " s");
  }
}
