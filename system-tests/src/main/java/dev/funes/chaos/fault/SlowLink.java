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
 * Limits the bandwidth to one node. Packets queue for up to a second, and the excess is dropped. A
 * limit that a light load does not reach is lowered, and held again.
 */
public record SlowLink(String name) implements Fault {
  private static final Pattern OVER_LIMIT = Pattern.compile("overlimits (\\d+)");
  private static final int KILOBITS_MIN = 200;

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
    int kilobits = context.random().nextInt(KILOBITS_MIN, 4_000);
    context.begin(name + "-" + kilobits + "-kbit", List.of(victim), FaultImpact.MINORITY);
    String link = bridge.veth(victim.id());
    limit(link, kilobits);
    long queued;
    long millis;
    try {
      millis = context.hold();
      while ((queued = timesQueued(link)) == 0 && kilobits > KILOBITS_MIN) {
        kilobits = Math.max(KILOBITS_MIN, kilobits / 4);
        limit(link, kilobits);
        millis += context.hold();
      }
    } finally {
      Shell.must("tc", "qdisc", "del", "dev", link, "root");
    }
    if (queued == 0) {
      throw new NoEvidenceException("no packet was queued in " + millis + " ms");
    }
    return new FaultEvidence(
        "packets were queued %d times in %d ms, at %d kbit/s".formatted(queued, millis, kilobits));
  }

  private static void limit(String link, int kilobits) throws IOException {
    Shell.must(
        "tc",
        "qdisc",
        "replace",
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
  }

  private static long timesQueued(String link) throws IOException {
    Matcher matcher = OVER_LIMIT.matcher(Shell.must("tc", "-s", "qdisc", "show", "dev", link));
    return matcher.find() ? Long.parseLong(matcher.group(1)) : 0;
  }
}
