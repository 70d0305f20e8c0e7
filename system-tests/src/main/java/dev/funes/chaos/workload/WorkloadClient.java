package dev.funes.chaos.workload;

import dev.funes.chaos.history.WorkLog;
import dev.funes.proto.v1.ErrorCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One process of the history: a client thread that runs until it is stopped. */
abstract class WorkloadClient {
  private static final Logger LOG = LoggerFactory.getLogger(WorkloadClient.class);

  private static final long RECOVERY_PAUSE_MILLIS = 500;

  /** The client's history, closed when its thread exits. */
  final WorkLog log;

  private final Thread thread;
  private volatile boolean stopped;

  WorkloadClient(WorkloadContext shared, String name) {
    log = shared.log(name);
    thread = new Thread(this::guarded, name);
    thread.setDaemon(true);
  }

  final String name() {
    return thread.getName();
  }

  final void start() {
    thread.start();
  }

  final boolean isAlive() {
    return thread.isAlive();
  }

  final boolean isStopped() {
    return stopped;
  }

  /** Asks it to stop; {@link #await} waits until it has. */
  void stop() {
    stopped = true;
  }

  /** Waits for the thread to exit. Returns false on timeout. */
  final boolean await(long millis) throws InterruptedException {
    thread.join(Math.max(1, millis));
    return !thread.isAlive();
  }

  /** Sleeps, but not beyond {@link #stop}. */
  final void pause(long millis) {
    new ClientPace(1_000).await(Math.toIntExact(millis), this::isStopped);
  }

  /** Fails the run if this is an error that no fault should cause. */
  final void reportIfFatal(Throwable failure) {
    if (WriteOutcomes.isFatal(failure)) {
      LOG.error("workload client {} got a fatal error", name(), failure);
      log.red("%s got a fatal error: %s".formatted(name(), failure));
    }
  }

  /** The same for an error in a gRPC response. */
  final void reportIfFatal(ErrorCode code) {
    if (code == ErrorCode.UNAUTHENTICATED || code == ErrorCode.PERMISSION_DENIED) {
      log.red("%s got a fatal error: %s".formatted(name(), code));
    }
  }

  /** Call after an error, before the client reconnects. */
  final void recover(RuntimeException failure) throws InterruptedException {
    reportIfFatal(failure);
    Thread.sleep(RECOVERY_PAUSE_MILLIS);
  }

  private void guarded() {
    try (log) {
      String why = "no reason given";
      try {
        run();
        if (stopped) {
          return;
        }
      } catch (RuntimeException | InterruptedException e) {
        LOG.error("workload client {} failed", name(), e);
        why = e.toString();
      }
      log.red("workload client %s stopped early: %s".formatted(name(), why));
    }
  }

  /** Runs until stopped. Returning earlier or throwing fails the run. */
  abstract void run() throws InterruptedException;
}
