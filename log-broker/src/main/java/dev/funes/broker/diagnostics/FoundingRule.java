package dev.funes.broker.diagnostics;

import dev.funes.cluster.Placement;
import dev.funes.proto.v1.Finding;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;

/** Warns if {@code new-cluster-needs-all-nodes} is turned off. */
public final class FoundingRule {
  private static final String GAUGE = "new.cluster.needs.all.nodes";

  private FoundingRule() {}

  public static void register(MeterRegistry registry, boolean needsAllNodes) {
    Gauge.builder(GAUGE, () -> needsAllNodes ? 1 : 0)
        .description("0 if the node's configuration turns new-cluster-needs-all-nodes off")
        .register(registry);
  }

  static List<Finding> check(MeterRegistry registry, Placement placement) {
    Gauge gauge = registry.find("funes." + GAUGE).gauge();
    return check(gauge == null || gauge.value() > 0, placement);
  }

  /** With fewer than three nodes, every majority has all of them. */
  public static List<Finding> check(boolean needsAllNodes, Placement placement) {
    FindingCollector findings = new FindingCollector();
    if (!needsAllNodes && placement.nodes().size() > 2) {
      findings
          .warning(
              "founding",
              "If most nodes restart on empty disks while the others are down, they found a second cluster.")
          .advice("Remove 'new-cluster-needs-all-nodes: false' from the configuration.");
    }
    return findings.list();
  }
}
