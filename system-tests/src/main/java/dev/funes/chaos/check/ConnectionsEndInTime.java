package dev.funes.chaos.check;

import dev.funes.chaos.history.ConnectionOp.Connected;
import dev.funes.chaos.history.ConnectionOp.Disconnected;
import dev.funes.chaos.history.ConnectionOp.WillReceived;
import dev.funes.chaos.history.FaultImpact;
import dev.funes.chaos.history.History;
import dev.funes.chaos.history.Op;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * C30: a node that is cut off from its peers closes its clients' connections, so that they move.
 * And no will is published for a device that stays connected.
 */
final class ConnectionsEndInTime implements Check {
  /** The fault that cuts a node off for long enough. */
  private static final String CUT_OFF = "blocked-all-ports-both";

  private static final long CLOSED_SECONDS = 20;

  /** A device needs two keep-alive intervals of 5 s to notice that its node is gone. */
  private static final long NOTICED_SECONDS = 15;

  @Override
  public String name() {
    return "C30";
  }

  @Override
  public String title() {
    return "a node without peers closes its connections, and a connected device has no will published";
  }

  @Override
  public boolean appliesTo(History history) {
    return !history.all(Connected.class).isEmpty();
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    Map<Long, Long> ends = new HashMap<>();
    history.all(Disconnected.class).forEach(each -> ends.put(each.id(), each.nanos()));
    Map<Long, Long> wills = new HashMap<>();
    history.all(WillReceived.class).forEach(each -> wills.putIfAbsent(each.id(), each.nanos()));
    List<Op.Fault> faults = history.all(Op.Fault.class);
    List<Op.Fault> cuts =
        faults.stream()
            .filter(fault -> fault.name().equals(CUT_OFF) && leavesAMajority(fault, faults))
            .toList();
    for (Connected connection : history.all(Connected.class)) {
      verdict.count("connections", 1);
      long endNanos = ends.getOrDefault(connection.id(), Op.NEVER);
      cuts.forEach(cut -> checkClosed(connection, endNanos, cut, verdict));
      Long willNanos = wills.get(connection.id());
      if (willNanos != null) {
        verdict.count("wills", 1);
        if (endNanos > willNanos + TimeUnit.SECONDS.toNanos(NOTICED_SECONDS)) {
          verdict.red(
              willNanos,
              "the will of %s was published, but it was still connected to node %d %d s later"
                  .formatted(connection.client(), connection.node(), NOTICED_SECONDS));
        }
      }
    }
    return verdict.done("connections");
  }

  private static void checkClosed(
      Connected connection, long endNanos, Op.Fault cut, Verdict.Builder verdict) {
    long deadline = cut.invokedNanos() + TimeUnit.SECONDS.toNanos(CLOSED_SECONDS);
    if (cut.targets().contains("node " + connection.node())
        && connection.nanos() < cut.invokedNanos()
        && endNanos > cut.invokedNanos()
        && cut.endedNanos() >= deadline) {
      verdict.count("connections to a node without peers", 1);
      if (endNanos > deadline) {
        verdict.red(
            deadline,
            "%s was still connected to node %d, which had been without peers for %d s"
                .formatted(connection.client(), connection.node(), CLOSED_SECONDS));
      }
    }
  }

  /** Without a majority elsewhere, clients gain nothing by moving. */
  private static boolean leavesAMajority(Op.Fault cut, List<Op.Fault> faults) {
    return faults.stream()
        .noneMatch(other ->
            other.impact() == FaultImpact.MAJORITY
                && other.invokedNanos() < cut.endedNanos()
                && other.endedNanos() > cut.invokedNanos());
  }
}
