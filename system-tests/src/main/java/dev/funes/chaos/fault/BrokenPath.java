package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.StatusMarks;
import dev.funes.client.Admin;
import dev.funes.client.ClusterDescription;
import dev.funes.client.FunesException;
import java.io.IOException;
import java.time.Duration;

/** Holds a fault that lets heartbeats pass, and records whether the status shows it. */
final class BrokenPath {
  /** By this time the nodes must have noticed the fault. */
  static final Duration NOTICED = Duration.ofSeconds(20);

  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);

  private BrokenPath() {}

  /**
   * Waits for at least {@link #NOTICED}, and then asks every node for the status of the cluster.
   *
   * @return the milliseconds that have passed
   */
  static long hold(FaultContext context, String fault) throws IOException {
    long begin = System.nanoTime();
    long millis = Math.max(NOTICED.toMillis(), context.holdMillis());
    Shell.pause(millis);
    String when = "after %d s of %s".formatted(millis / 1_000, fault);
    Concurrently.run(
        context.cluster().nodes().stream()
            .<Concurrently.Task>map(node -> () -> recordStatus(context, node, when))
            .toList());
    return Duration.ofNanos(System.nanoTime() - begin).toMillis();
  }

  private static void recordStatus(FaultContext context, ChaosNode node, String when) {
    var config = context.cluster().client().servers(node.server()).requestTimeout(STATUS_TIMEOUT);
    String mark;
    String detail;
    try (Admin admin = Admin.open(config.build())) {
      ClusterDescription status = admin.describeCluster();
      mark = status.healthy() ? StatusMarks.HEALTHY : StatusMarks.UNHEALTHY;
      detail =
          "node %d reported %s %s"
              .formatted(
                  status.nodeId(),
                  status.healthy() ? "a healthy cluster" : status.problems(),
                  when);
    } catch (FunesException e) {
      mark = StatusMarks.UNKNOWN;
      detail = "node %d reported no status %s: %s".formatted(node.id(), when, e.getMessage());
    }
    context.say("  " + detail);
    context.history().mark(mark, detail);
  }
}
