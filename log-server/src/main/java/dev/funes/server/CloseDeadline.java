package dev.funes.server;

import static java.util.concurrent.TimeUnit.SECONDS;

import dev.funes.raft.FatalHandler;
import java.util.concurrent.CountDownLatch;

/** Reports a fatal error if shutdown takes too long, so that a node cannot hang forever. */
final class CloseDeadline implements AutoCloseable {
  private final CountDownLatch met = new CountDownLatch(1);

  private CloseDeadline() {}

  /** Starts the timer. The handler is called unless {@link #close} follows in time. */
  static CloseDeadline begin(int secondsMax, FatalHandler fatal) {
    CloseDeadline deadline = new CloseDeadline();
    Thread.ofPlatform()
        .daemon()
        .name("close-deadline")
        .start(() -> deadline.await(secondsMax, fatal));
    return deadline;
  }

  private void await(int secondsMax, FatalHandler fatal) {
    try {
      if (!met.await(secondsMax, SECONDS)) {
        fatal.fatal("shutdown did not complete within " + secondsMax + " s", null);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    met.countDown();
  }
}
