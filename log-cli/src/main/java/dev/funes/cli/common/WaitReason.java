package dev.funes.cli.common;

import dev.funes.client.WaitListener;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What a command is blocked on. The command's thread sets it, cheaply enough to do so for every
 * record, and a background thread reports it until it is closed.
 */
public final class WaitReason implements AutoCloseable {
  private static final Duration PERIOD = Duration.ofMillis(500);

  private record State(String what, long sinceNanos) {}

  private final WaitListener listener;
  private final Thread reporter =
      Thread.ofPlatform().name("funes-wait").daemon().unstarted(this::report);
  private volatile @Nullable State state;

  private WaitReason(WaitListener listener) {
    this.listener = listener;
  }

  /** Reports nothing until {@link #on} is called. */
  public static WaitReason open(WaitListener listener) {
    WaitReason wait = new WaitReason(listener);
    wait.reporter.start();
    return wait;
  }

  /**
   * Begins the wait, or changes its description.
   *
   * @param what completes "waiting for"; a colon and a reason may follow
   */
  public void on(String what) {
    State before = state;
    state = new State(what, before == null ? System.nanoTime() : before.sinceNanos());
  }

  /** Ends the wait; the next one counts from zero. */
  public void over() {
    state = null;
  }

  private void report() {
    try {
      while (true) {
        Thread.sleep(PERIOD);
        reportOnce();
      }
    } catch (InterruptedException e) {
      // Closed.
    }
  }

  private synchronized void reportOnce() {
    State current = state;
    if (current != null) {
      listener.waiting(current.what(), Duration.ofNanos(System.nanoTime() - current.sinceNanos()));
    }
  }

  /** Nothing is reported after this returns. */
  @Override
  public synchronized void close() {
    over();
    reporter.interrupt();
  }
}
