package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.MembershipChanges;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Two nodes join and get their share; then two nodes, any of them, are drained and removed.
 *
 * @param kills whether one node is killed in the middle of each change
 */
public record ResizeFault(String name, boolean kills) implements Fault {
  private static final int NODES = 2;

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return FaultPrerequisites.nothing();
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    ChaosCluster cluster = context.cluster();
    MembershipChanges membership = new MembershipChanges(cluster);
    List<ChaosNode> before = context.shuffled();
    context.begin(name, before, FaultImpact.MINORITY);
    List<Integer> joined = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      joined.add(context.join().id());
    }
    context.say("  nodes " + joined + " have joined");
    membership.balance();
    killOne(context);
    membership.awaitMoved();
    context.say("  the raft groups are balanced over nodes " + cluster.nodeIds());

    List<Integer> leaving = new ArrayList<>();
    for (ChaosNode node : context.shuffled().subList(0, NODES)) {
      node.expectExit();
      leaving.add(node.id());
      membership.drain(node.id());
    }
    killOne(context);
    membership.awaitMoved();
    for (int id : leaving) {
      context.remove(id);
    }
    cluster.writeConfig();
    return new FaultEvidence(
        "nodes %s joined, nodes %s left; the members are %s"
            .formatted(joined, leaving, cluster.nodeIds()));
  }

  private void killOne(FaultContext context) throws IOException {
    if (kills) {
      ChaosNode victim = context.shuffled().getFirst();
      victim.expectExit();
      context.say("  killing node " + victim.id() + " during the change");
      victim.signal("KILL");
    }
  }
}
