package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.RaftLogFiles;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.fault.NodeStart.Phase;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a node down until it is behind, and crashes it again while it catches up.
 *
 * @param fromCheckpoint whether it stays down until its peers have purged entries that it lacks
 */
public record CrashInCatchUp(boolean fromCheckpoint) implements Fault {
  /** A leader purges every 30 s, but another fault may keep its Raft log from growing. */
  private static final Duration DOWN_MAX = Duration.ofSeconds(75);

  private static final Duration COPY_WAIT_MAX = Duration.ofSeconds(30);
  private static final int DELAY_MILLIS_MAX = 300;
  private static final long POLL_MILLIS = 500;

  @Override
  public String name() {
    return fromCheckpoint ? "crash-in-checkpoint-copy" : "crash-in-catch-up";
  }

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return FaultPrerequisites.images(cluster);
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    List<ChaosNode> nodes = context.shuffled();
    ChaosNode victim = nodes.getFirst();
    boolean losesPower = context.random().nextBoolean();
    Duration delay = Duration.ofMillis(context.random().nextInt(DELAY_MILLIS_MAX));
    context.begin(name(), List.of(victim), FaultImpact.MINORITY);
    try {
      Crashes.crash(context, victim, false);
      long begin = System.nanoTime();
      if (fromCheckpoint) {
        awaitPurge(context.cluster(), victim, nodes.subList(1, nodes.size()));
      } else {
        context.hold();
      }
      long downMillis = Duration.ofNanos(System.nanoTime() - begin).toMillis();
      NodeStart start = NodeStart.of(victim);
      var _ = start.await(Phase.STARTED, Phase.COPYING);
      if (fromCheckpoint) {
        var _ = start.await(COPY_WAIT_MAX, Phase.COPYING, Phase.READY);
      }
      var _ = start.await(delay, Phase.COPIED, Phase.READY);
      Crashes.crash(context, victim, losesPower);
      return new FaultEvidence(
          "node %d was down for %d ms, and then %s %s"
              .formatted(victim.id(), downMillis, Crashes.describe(losesPower), moment(start)));
    } finally {
      victim.start();
    }
  }

  private static String moment(NodeStart start) throws IOException {
    if (start.hasReached(Phase.COPYING)) {
      return start.hasReached(Phase.COPIED)
          ? "just after it had copied a checkpoint"
          : "while it copied a checkpoint";
    }
    return start.hasReached(Phase.READY) ? "just after it had become ready" : "before it was ready";
  }

  /** Waits until, in some Raft group, no peer has the file that the stopped node was writing. */
  private static void awaitPurge(ChaosCluster cluster, ChaosNode stopped, List<ChaosNode> peers)
      throws IOException {
    long begin = System.nanoTime();
    while (System.nanoTime() - begin < DOWN_MAX.toNanos()) {
      for (int raftGroup = 1; raftGroup <= cluster.options().raftGroups(); raftGroup++) {
        if (isPurged(cluster, raftGroup, stopped, peers)) {
          return;
        }
      }
      Shell.pause(POLL_MILLIS);
    }
  }

  private static boolean isPurged(
      ChaosCluster cluster, int raftGroup, ChaosNode stopped, List<ChaosNode> peers) {
    try {
      long open = raftLog(cluster, stopped, raftGroup).lastStartIndex();
      for (ChaosNode peer : peers) {
        if (raftLog(cluster, peer, raftGroup).firstStartIndex() <= open) {
          return false;
        }
      }
      return true;
    } catch (IOException | UncheckedIOException e) {
      return false; // Another fault has unmounted a peer's disk.
    }
  }

  private static RaftLogFiles raftLog(ChaosCluster cluster, ChaosNode node, int raftGroup) {
    return RaftLogFiles.of(node.disk().data(), cluster.clusterId(), raftGroup);
  }
}
