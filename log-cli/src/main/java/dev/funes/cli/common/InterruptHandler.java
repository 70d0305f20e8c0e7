package dev.funes.cli.common;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Shuts a command down gracefully on Ctrl-C. It notifies the command and keeps the process alive
 * until the command closes this handler or the grace period ends.
 *
 * <p>The callback runs on the shutdown hook's thread.
 */
public final class InterruptHandler implements AutoCloseable {
  /** The exit code after Ctrl-C: 128 plus the number of SIGINT. */
  public static final int EXIT_CODE = 130;

  private static final Duration GRACE = Duration.ofSeconds(10);

  private final BooleanSupplier onRequest;
  private final CountDownLatch finished = new CountDownLatch(1);
  private final Thread hook = new Thread(this::runHook, "funes-interruption");
  private volatile boolean requested;

  private InterruptHandler(BooleanSupplier onRequest) {
    this.onRequest = onRequest;
  }

  /** Installs a handler. The callback should unblock the command. */
  public static InterruptHandler listen(Runnable onRequest) {
    return listenUntil(() -> {
      onRequest.run();
      return false;
    });
  }

  /** Installs a handler. If the callback returns true, the process exits without waiting. */
  public static InterruptHandler listenUntil(BooleanSupplier onRequest) {
    InterruptHandler interruption = new InterruptHandler(onRequest);
    Runtime.getRuntime().addShutdownHook(interruption.hook);
    return interruption;
  }

  /** Returns whether shutdown has been requested. */
  public boolean isRequested() {
    return requested;
  }

  private void runHook() {
    requested = true;
    if (onRequest.getAsBoolean()) {
      return;
    }
    try {
      finished.await(GRACE.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Signals that the command has finished its output, so the process may exit. */
  @Override
  public void close() {
    finished.countDown();
    if (!requested) {
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException e) {
        // Shutdown has just begun. The latch is already released, so the hook does not wait.
        requested = true;
      }
    }
  }
}
