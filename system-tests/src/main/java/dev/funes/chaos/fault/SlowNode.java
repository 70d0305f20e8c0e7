package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.RunLeftovers;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Limits one node to a tenth of a CPU core. Needs the cgroup v1 "cpu" controller. */
public record SlowNode(String name) implements Fault {
  private static final Path CONTROLLER = Path.of("/sys/fs/cgroup/cpu");
  private static final Pattern THROTTLED = Pattern.compile("nr_throttled (\\d+)");
  private static final int QUOTA_MICROS = 10_000; // of 100,000

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return Files.isWritable(CONTROLLER.resolve("cgroup.procs"))
        ? Optional.empty()
        : Optional.of(CONTROLLER + " is missing or not writable");
  }

  @Override
  public boolean endsProcesses() {
    return false;
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    ChaosCluster cluster = context.cluster();
    ChaosNode victim = context.shuffled().getFirst();
    context.begin(name, List.of(victim), FaultImpact.MINORITY);
    Path cgroup = CONTROLLER.resolve("fc" + cluster.runId() + "n" + victim.id());
    cluster.leftovers().cgroup(cgroup);
    long throttled;
    long millis;
    try {
      Files.createDirectories(cgroup);
      Files.writeString(cgroup.resolve("cpu.cfs_quota_us"), Integer.toString(QUOTA_MICROS));
      Process process = victim.process();
      if (process == null) {
        throw new IOException("node " + victim.id() + " is not running");
      }
      Files.writeString(cgroup.resolve("cgroup.procs"), Long.toString(process.pid()));
      millis = context.hold();
      Matcher matcher = THROTTLED.matcher(Files.readString(cgroup.resolve("cpu.stat")));
      throttled = matcher.find() ? Long.parseLong(matcher.group(1)) : 0;
    } finally {
      RunLeftovers.removeCgroup(cgroup);
    }
    if (throttled == 0) {
      throw new NoEvidenceException("the node was not throttled in " + millis + " ms");
    }
    return new FaultEvidence("throttled " + throttled + " times in " + millis + " ms");
  }
}
