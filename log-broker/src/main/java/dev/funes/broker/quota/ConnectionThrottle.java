package dev.funes.broker.quota;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * One connection's view of its principal's byte rate quota in one direction. A connection charges
 * what it has moved, and then waits until those bytes, and all that the principal moved before, are
 * within the quota. Later bytes do not extend that wait, so connections take turns. A new
 * connection first waits for the principal's existing debt. Thread-safe.
 */
public final class ConnectionThrottle {
  /** For clients and nodes to which no quota can apply. */
  public static final ConnectionThrottle NONE =
      new ConnectionThrottle(new ByteAccount(() -> 0, () -> 0), _ -> {}, new LongAdder());

  /** How soon a waiting connection notices that the quota has changed. */
  private static final long RECHECK_MILLIS_MAX = 200;

  private static final CompletableFuture<Void> NO_WAIT = CompletableFuture.completedFuture(null);

  private final ByteAccount account;
  private final Executor executor;
  private final AtomicLong position;
  private final LongAdder throttledNanos;
  private volatile boolean closed;

  ConnectionThrottle(ByteAccount account, Executor executor, LongAdder throttledNanos) {
    this.throttledNanos = throttledNanos;
    this.account = account;
    this.executor = executor;
    this.position = new AtomicLong(account.position());
  }

  /** True while the principal has a quota. Without one, no method takes a lock. */
  public boolean isLimited() {
    return account.bytesPerSecond() > 0;
  }

  /** Lowers the size of a response to what the quota allows in one second. */
  public int responseBytesMax(int wanted) {
    long rate = account.bytesPerSecond();
    return rate > 0 ? (int) Math.min(wanted, rate) : wanted;
  }

  public void charge(long bytes) {
    if (isLimited()) {
      long charged = account.charge(bytes);
      long before = position.getAndAccumulate(charged, Math::max);
      // Only the extension of the wait, because pipelined requests wait at the same time.
      long addedMillis = account.delayMillis(charged) - account.delayMillis(before);
      throttledNanos.add(TimeUnit.MILLISECONDS.toNanos(Math.max(0, addedMillis)));
    }
  }

  /** How long the connection has to wait at the current quota; 0 if it may continue. */
  public int delayMillis() {
    return delayMillis(position.get());
  }

  /**
   * Completes when the wait that applies now is over, and never if the connection closes first. A
   * caller that loses interest cancels the result.
   *
   * @param waiting runs at the start of a wait, and then at least five times per second
   */
  public CompletableFuture<Void> whenAllowed(Runnable waiting) {
    if (delayMillis() == 0) {
      return NO_WAIT;
    }
    CompletableFuture<Void> allowed = new CompletableFuture<>();
    check(position.get(), waiting, allowed);
    return allowed;
  }

  void close() {
    closed = true;
  }

  private void check(long awaited, Runnable waiting, CompletableFuture<Void> allowed) {
    if (closed || allowed.isDone()) {
      return;
    }
    long delay = Math.min(delayMillis(awaited), RECHECK_MILLIS_MAX);
    if (delay == 0) {
      allowed.complete(null);
      return;
    }
    waiting.run();
    CompletableFuture.delayedExecutor(delay, TimeUnit.MILLISECONDS, executor)
        .execute(() -> check(awaited, waiting, allowed));
  }

  private int delayMillis(long awaited) {
    return isLimited() ? (int) Math.min(account.delayMillis(awaited), Integer.MAX_VALUE) : 0;
  }
}
