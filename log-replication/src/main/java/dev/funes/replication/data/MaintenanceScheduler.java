package dev.funes.replication.data;

import dev.funes.concurrent.FatalErrors;
import dev.funes.state.StateClosedException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node's background maintenance, such as reconciliation, retention and expiry, on a single
 * thread. A task must not block on a Raft group.
 */
public final class MaintenanceScheduler {

  private static final Logger LOG = LoggerFactory.getLogger(MaintenanceScheduler.class);

  private MaintenanceScheduler() {}

  public static ScheduledExecutorService start(String name) {
    return Executors.newSingleThreadScheduledExecutor(
        Thread.ofPlatform().daemon().name("funes-upkeep-" + name).factory());
  }

  /** Runs a task soon; not at all when the node closes. */
  public static void execute(ScheduledExecutorService maintenance, Runnable task) {
    try {
      maintenance.execute(safe(task));
    } catch (RejectedExecutionException e) {
      LOG.debug("the maintenance scheduler is closed", e);
    }
  }

  public static Future<?> every(ScheduledExecutorService maintenance, long millis, Runnable task) {
    return maintenance.scheduleWithFixedDelay(safe(task), millis, millis, TimeUnit.MILLISECONDS);
  }

  /** An exception would end a repeated task without a word. */
  private static Runnable safe(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (StateClosedException e) {
        LOG.debug(
            "skipping maintenance: the state is being replaced or the node is shutting down", e);
      } catch (RuntimeException e) {
        LOG.error("maintenance failed and will be retried in the next round", e);
      } catch (Error e) {
        FatalErrors.raise(e); // The executor would keep it to itself.
        throw e;
      }
    };
  }
}
