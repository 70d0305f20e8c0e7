package dev.funes.gateway.forward;

import dev.funes.concurrent.TaskFailures;
import dev.funes.concurrent.TickGrid;
import dev.funes.gateway.GatewayException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The virtual threads of the gateway's background work. Thread-safe. */
public final class ForwardingWorkers implements AutoCloseable {
  static final long INTERVAL_MILLIS = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(ForwardingWorkers.class);
  private static final long CLOSE_SECONDS_MAX = 5;

  /** Work that can be repeated after a failure. */
  public interface Task {
    void run() throws InterruptedException;
  }

  private final TickGrid grid = new TickGrid(System::nanoTime);
  private final ExecutorService threads =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("funes-forward").factory());

  /** Runs a task, and returns false if it has failed. */
  static boolean attempt(String action, Task task) throws InterruptedException {
    try {
      task.run();
      return true;
    } catch (RuntimeException e) {
      GatewayException cause = GatewayException.from(e); // Logs what is unexpected.
      LOG.debug("cannot {} now: {}", action, cause.getMessage());
      return false;
    } catch (Error e) {
      TaskFailures.report(action, e);
      return false;
    }
  }

  /**
   * Runs a task on a new thread, unless the node is stopping. Cancel the result to interrupt it.
   */
  public Future<?> start(String action, Task task) {
    try {
      return threads.submit(() -> attempt(action, task));
    } catch (RejectedExecutionException stopping) {
      return CompletableFuture.completedFuture(null);
    }
  }

  /** Computes a value on a new thread. Fails with UNAVAILABLE if the node is stopping. */
  <T> CompletableFuture<T> call(Callable<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    try {
      threads.execute(() -> {
        try {
          result.complete(work.call());
        } catch (InterruptedException e) {
          result.completeExceptionally(stopping());
        } catch (Exception e) {
          result.completeExceptionally(e);
        }
      });
    } catch (RejectedExecutionException e) {
      result.completeExceptionally(stopping());
    }
    return result;
  }

  private static GatewayException stopping() {
    return new GatewayException(GatewayException.Kind.UNAVAILABLE, "this node is shutting down");
  }

  /** Runs a task every second. The result makes it run sooner, and never blocks. */
  public Runnable repeat(String action, Task task) {
    Semaphore wakeUps = new Semaphore(0);
    var _ =
        start(
            action,
            () -> {
              while (true) {
                var _ = wakeUps.tryAcquire(grid.pauseNanos(INTERVAL_MILLIS), TimeUnit.NANOSECONDS);
                wakeUps.drainPermits();
                attempt(action, task);
              }
            });
    return wakeUps::release;
  }

  @Override
  public void close() {
    threads.shutdownNow();
    try {
      var _ = threads.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
