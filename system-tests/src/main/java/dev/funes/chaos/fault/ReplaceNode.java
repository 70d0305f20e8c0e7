package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.MembershipChanges;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;

/**
 * Wipes a node's disk. The node must be rejected under its old id, and is replaced by one with a
 * new id.
 */
public record ReplaceNode(String name) implements Fault {
  private static final int REJECTION_SECONDS_MAX = 60;

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return FaultPrerequisites.nothing();
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    ChaosCluster cluster = context.cluster();
    ChaosNode victim = context.shuffled().getFirst();
    context.begin(name, List.of(victim), FaultImpact.MINORITY);
    victim.killAndHold();
    victim.disk().wipe();
    String rejection = rejection(victim);
    victim.killAndHold();

    int id = cluster.freshNodeId();
    ChaosNode successor = cluster.addNode(id, true);
    cluster.writeConfig();
    successor.expectExit();
    successor.start();
    MembershipChanges membership = new MembershipChanges(cluster);
    membership.replace(victim.id(), successor);
    context.say("  node " + id + " is replacing node " + victim.id());
    membership.awaitRetired(victim.id());
    membership.awaitMoved();
    cluster.removeNode(victim.id());
    cluster.writeConfig();
    context.members().left(victim.id());
    context.members().joined(successor);
    if (rejection.isEmpty()) {
      String what = "node %d was not rejected with an empty disk".formatted(victim.id());
      context.history().mark("red", what);
    }
    return new FaultEvidence(
        "node %d was wiped and then rejected (%s); node %d replaced it"
            .formatted(victim.id(), rejection, id));
  }

  /** Starts the wiped node and returns its rejection message; empty if there is none. */
  private static String rejection(ChaosNode victim) throws IOException {
    long from = victim.logPosition();
    int exits = victim.exits().size();
    victim.start();
    for (int i = 0; i < REJECTION_SECONDS_MAX * 10; i++) {
      if (victim.exits().size() > exits) {
        byte[] all = Files.readAllBytes(victim.log());
        String newOutput =
            new String(all, (int) from, all.length - (int) from, StandardCharsets.UTF_8);
        return newOutput
            .lines()
            .filter(line -> line.contains("replace-node"))
            .findFirst()
            .orElse("")
            .strip();
      }
      Shell.pause(100);
    }
    return "";
  }
}
