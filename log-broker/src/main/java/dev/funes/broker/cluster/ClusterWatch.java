package dev.funes.broker.cluster;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Periodically checks this node's registration and the placement of Raft groups. */
final class ClusterWatch {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterWatch.class);
  private static final int CHECK_MILLIS = 500;

  private ClusterWatch() {}

  static void start(
      ScheduledExecutorService timer, NodeRegistration registration, PlacementDriver driver) {
    every(timer, registration::check);
    every(timer, driver::check);
  }

  private static void every(ScheduledExecutorService timer, Runnable check) {
    var _ =
        timer.scheduleWithFixedDelay(
            () -> {
              try {
                check.run();
              } catch (RuntimeException e) {
                // An exception would end a repeated task without a word.
                LOG.warn("a periodic cluster check failed and will be retried", e);
              }
            },
            CHECK_MILLIS,
            CHECK_MILLIS,
            TimeUnit.MILLISECONDS);
  }
}
