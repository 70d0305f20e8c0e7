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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
        awaitPurge(context.cluster(), nodes.subList(1, nodes.size()));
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

  /**
   * Waits until, in some Raft group, each peer has purged the file that it was writing when the
   * node stopped. The node's own files say nothing, because replicas roll them at different
   * indexes.
   */
  private static void awaitPurge(ChaosCluster cluster, List<ChaosNode> peers) throws IOException {
    Map<RaftLogFiles, Long> openAtStop = new HashMap<>();
    long begin = System.nanoTime();
    while (System.nanoTime() - begin < DOWN_MAX.toNanos()) {
      for (int raftGroup = 1; raftGroup <= cluster.options().raftGroups(); raftGroup++) {
        boolean purged = true;
        for (ChaosNode peer : peers) {
          purged &=
              isPurged(
                  RaftLogFiles.of(peer.disk().data(), cluster.clusterId(), raftGroup), openAtStop);
        }
        if (purged) {
          return;
        }
      }
      Shell.pause(POLL_MILLIS);
    }
  }

  private static boolean isPurged(RaftLogFiles log, Map<RaftLogFiles, Long> openAtStop) {
    try {
      long open = log.lastStartIndex();
      return open >= 0 && log.firstStartIndex() > openAtStop.computeIfAbsent(log, _ -> open);
    } catch (IOException | UncheckedIOException e) {
      return false; // Another fault has unmounted the disk.
    }
  }
}
