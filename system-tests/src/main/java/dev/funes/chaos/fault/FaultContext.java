package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.BridgeNetwork;
import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.ClusterJournal;
import dev.funes.chaos.cluster.MembershipChanges;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.FaultImpact;
import dev.funes.chaos.history.NemesisLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Gives faults access to the cluster and the history. Each thread needs its own. */
public final class FaultContext {
  private final ChaosCluster cluster;
  private final RandomGenerator random;
  private final ClusterJournal journal;
  private final NemesisLog history;
  private final MembershipListener members;
  private final long holdMillisMax;
  private List<Integer> plannedOrder = List.of();
  private Set<Integer> stoppedByOthers = Set.of();
  private long open = -1;
  private boolean endsProcesses = true;

  /**
   * @param random the source of all random choices
   * @param holdMillisMax the maximum time for which a fault is held
   */
  public FaultContext(
      ChaosCluster cluster,
      RandomGenerator random,
      ClusterJournal journal,
      NemesisLog history,
      MembershipListener members,
      long holdMillisMax) {
    this.cluster = cluster;
    this.random = random;
    this.journal = journal;
    this.history = history;
    this.members = members;
    this.holdMillisMax = holdMillisMax;
  }

  /**
   * Returns a context for one of several faults that are active at once.
   *
   * @param order the ids of all nodes, with the fault's targets first
   * @param stopped the ids of the nodes that the other faults stop, pause or restart
   */
  FaultContext forOverlap(RandomGenerator ownRandom, List<Integer> order, Set<Integer> stopped) {
    FaultContext own =
        new FaultContext(cluster, ownRandom, journal, history, members, holdMillisMax);
    own.plannedOrder = order;
    own.stoppedByOthers = stopped;
    return own;
  }

  boolean isStoppedByAnotherFault(ChaosNode node) {
    return stoppedByOthers.contains(node.id());
  }

  public ChaosCluster cluster() {
    return cluster;
  }

  public RandomGenerator random() {
    return random;
  }

  public NemesisLog history() {
    return history;
  }

  MembershipListener members() {
    return members;
  }

  /** Starts a new node and adds it to the cluster. */
  ChaosNode join() throws IOException {
    ChaosNode node = cluster.addNode(cluster.freshNodeId(), true);
    cluster.writeConfig();
    if (endsProcesses) {
      node.expectExit();
    }
    node.start();
    new MembershipChanges(cluster).add(node);
    members.joined(node);
    return node;
  }

  /** Removes a drained node from the cluster, and stops it. */
  void remove(int id) throws IOException {
    new MembershipChanges(cluster).remove(id);
    members.left(id);
    cluster.removeNode(id);
  }

  /** Returns the bridge network. The fault must have it as a prerequisite. */
  BridgeNetwork bridge() throws IOException {
    if (cluster.network() instanceof BridgeNetwork bridge) {
      return bridge;
    }
    throw new IOException("the nodes have no network namespaces");
  }

  /** Returns the running nodes in random order, or all nodes in the order of an overlap's plan. */
  List<ChaosNode> shuffled() throws IOException {
    if (!plannedOrder.isEmpty()) {
      return plannedOrder.stream().map(cluster::node).toList();
    }
    List<ChaosNode> running = new ArrayList<>(cluster.nodes());
    running.removeIf(node -> !node.runs());
    if (running.isEmpty()) {
      throw new IOException("no node is running");
    }
    Collections.shuffle(running, new Random(random.nextLong()));
    return List.copyOf(running);
  }

  /** Sets whether the targets of the next fault may exit. */
  public void expectExits(boolean expected) {
    endsProcesses = expected;
  }

  /** Logs and records the start of a fault. Each fault calls it once, before injection. */
  void begin(String name, List<ChaosNode> targets, FaultImpact impact) {
    List<String> names = targets.stream().map(node -> "node " + node.id()).toList();
    if (endsProcesses) {
      targets.forEach(ChaosNode::expectExit);
    }
    say(name + ": " + String.join(", ", names));
    open = history.begin(name, names, impact);
  }

  /** Records that the active fault, if any, has been healed. */
  public void end(String evidence) {
    if (open >= 0) {
      history.end(open, evidence);
      open = -1;
    }
  }

  /** Picks a duration between a fifth of the maximum and the maximum. */
  long holdMillis() {
    return random.nextLong(Math.max(1, holdMillisMax / 5), holdMillisMax + 1);
  }

  /** Sleeps for {@link #holdMillis} and returns that duration. */
  long hold() throws IOException {
    long millis = holdMillis();
    Shell.pause(millis);
    return millis;
  }

  public void say(String line) {
    journal.say(line);
  }
}
