package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.BridgeNetwork;
import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Limits the bandwidth to one node. Packets queue for up to a second, and the excess is dropped.
 */
public record SlowLink(String name) implements Fault {
  private static final Pattern OVER_LIMIT = Pattern.compile("overlimits (\\d+)");

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return FaultPrerequisites.networks(cluster);
  }

  @Override
  public boolean endsProcesses() {
    return false;
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    BridgeNetwork bridge = context.bridge();
    ChaosNode victim = context.shuffled().getFirst();
    int kilobits = context.random().nextInt(200, 4_000);
    context.begin(name + "-" + kilobits + "-kbit", List.of(victim), FaultImpact.MINORITY);
    String link = bridge.veth(victim.id());
    Shell.must(
        "tc",
        "qdisc",
        "add",
        "dev",
        link,
        "root",
        "tbf",
        "rate",
        kilobits + "kbit",
        "burst",
        "16kb",
        "latency",
        "1000ms");
    long waited;
    long millis;
    try {
      millis = context.hold();
      Matcher matcher = OVER_LIMIT.matcher(Shell.must("tc", "-s", "qdisc", "show", "dev", link));
      waited = matcher.find() ? Long.parseLong(matcher.group(1)) : 0;
    } finally {
      Shell.must("tc", "qdisc", "del", "dev", link, "root");
    }
    if (waited == 0) {
      throw new NoEvidenceException("no packet was queued in " + millis + " ms");
    }
    return new FaultEvidence("packets were queued " + waited + " times in " + millis + " ms");
  }
}
