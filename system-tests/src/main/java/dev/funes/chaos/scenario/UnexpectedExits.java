package dev.funes.chaos.scenario;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ClusterJournal;
import dev.funes.chaos.cluster.NodeExit;
import dev.funes.chaos.history.NemesisLog;
import java.util.HashSet;
import java.util.Set;

/** Records a violation for each node exit that the harness did not cause. Not thread-safe. */
final class UnexpectedExits {
  private final ChaosCluster cluster;
  private final ClusterJournal journal;
  private final NemesisLog history;
  private final Set<NodeExit> seen = new HashSet<>();

  UnexpectedExits(ChaosCluster cluster, ClusterJournal journal, NemesisLog history) {
    this.cluster = cluster;
    this.journal = journal;
    this.history = history;
  }

  /** Records the unexpected exits since the last call. */
  void check() {
    for (NodeExit exit : cluster.exits()) {
      if (seen.add(exit) && !exit.expected()) {
        String what =
            "node %d exited unexpectedly with code %d".formatted(exit.nodeId(), exit.code());
        journal.say("RED " + what);
        history.mark("red", what);
      }
    }
  }
}
