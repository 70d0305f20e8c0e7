package dev.funes.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * How a consumer waits for records: until there are some, the time is over, the end is reached, or
 * somebody wakes it. The consumer's thread, except for {@link #wakeup()}.
 */
final class PollLoop {
  private final Fetcher fetcher;
  private final ReadPositions positions;
  private final AtomicBoolean woken = new AtomicBoolean();
  private final WaitReporter waits;
  private boolean closed;

  PollLoop(Fetcher fetcher, ReadPositions positions, WaitListener listener) {
    this.waits = new WaitReporter(listener);
    this.fetcher = fetcher;
    this.positions = positions;
  }

  /** What came within the time, maybe nothing; null after a wakeup. */
  @Nullable List<ConsumedRecord> next(@Nullable ConsumerMembership member, Duration timeout) {
    long started = System.nanoTime();
    if (member != null) {
      member.pollStarts();
    }
    try {
      while (true) {
        if (closed) {
          throw new FunesException(ErrorCode.CLOSED, "the consumer is closed");
        }
        if (woken.getAndSet(false)) {
          return null;
        }
        if (positions.isAtEnd()) {
          return List.of();
        }
        long left = timeout.toNanos() - (System.nanoTime() - started);
        long wait = Math.max(0, left);
        List<ConsumedRecord> records = member == null ? fetcher.next(wait) : member.next(wait);
        waits.update(records.isEmpty() ? awaited(member) : null);
        if (!records.isEmpty() || left <= 0) {
          return records;
        }
      }
    } finally {
      if (member != null) {
        member.pollEnds();
      }
    }
  }

  /** What an empty poll is waiting for; null if the topics are merely idle. */
  private @Nullable String awaited(@Nullable ConsumerMembership member) {
    if (member == null) {
      return positions.isBounded() && !positions.isAtEnd() ? "the remaining records" : null;
    }
    if (!member.session().isCertain()) {
      return null; // The session reports a missing coordinator.
    }
    if (member.isPaused()) {
      return "the consumer group to be resumed";
    }
    return positions.isEmpty() ? "the consumer group to assign partitions" : null;
  }

  /** Makes the wait under way, or else the next one, end at once. Any thread. */
  void wakeup() {
    woken.set(true);
    fetcher.wake();
  }

  boolean isClosed() {
    return closed;
  }

  /** From now on nothing can be polled. */
  void close() {
    closed = true;
  }
}
