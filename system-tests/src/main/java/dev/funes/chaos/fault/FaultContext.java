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
import java.util.random.RandomGenerator;

/** What a fault works with. For one thread. */
public final class FaultContext {
  private final ChaosCluster cluster;
  private final RandomGenerator random;
  private final ClusterJournal journal;
  private final NemesisLog history;
  private final MembershipListener members;
  private final long holdMillisMax;
  private long open = -1;
  private boolean endsProcesses = true;

  /**
   * @param random decides everything that is left to chance
   * @param holdMillisMax how long a fault that lasts may last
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

  public ChaosCluster cluster() {
    return cluster;
  }

  public RandomGenerator random() {
    return random;
  }

  /** Marks in the history of the run. */
  public NemesisLog history() {
    return history;
  }

  /** Who has to hear of nodes that come and go. */
  MembershipListener members() {
    return members;
  }

  /** Starts a new node and adds it to the cluster. */
  ChaosNode join() throws IOException {
    ChaosNode node = cluster.addNode(cluster.freshNodeId(), true);
    cluster.writeConfig();
    if (endsProcesses) {
      node.disturb();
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

  /** The network that can be cut; only for faults that have made sure of it. */
  BridgeNetwork bridge() throws IOException {
    if (cluster.network() instanceof BridgeNetwork bridge) {
      return bridge;
    }
    throw new IOException("the nodes have no network namespaces");
  }

  /** The nodes that run, in an order left to chance. */
  List<ChaosNode> shuffled() throws IOException {
    List<ChaosNode> running = new ArrayList<>(cluster.nodes());
    running.removeIf(node -> !node.runs());
    if (running.isEmpty()) {
      throw new IOException("no node is running");
    }
    Collections.shuffle(running, new Random(random.nextLong()));
    return running;
  }

  /** Whether the next fault may end the processes of its targets. */
  public void expectEnds(boolean expected) {
    endsProcesses = expected;
  }

  /** Says and notes that a fault begins now; each fault calls it once, before it does anything. */
  void begin(String name, List<ChaosNode> targets, FaultImpact impact) {
    List<String> names = targets.stream().map(node -> "node " + node.id()).toList();
    if (endsProcesses) {
      targets.forEach(ChaosNode::disturb);
    }
    say(name + ": " + String.join(", ", names));
    open = history.begin(name, names, impact);
  }

  /** Notes that the fault has been taken back. Does nothing when none has begun. */
  public void end(String evidence) {
    if (open >= 0) {
      history.end(open, evidence);
      open = -1;
    }
  }

  /** How long a fault is to last: from a fifth of the longest time to all of it. */
  long holdMillis() {
    return random.nextLong(Math.max(1, holdMillisMax / 5), holdMillisMax + 1);
  }

  /** Lets a fault last. */
  long hold() throws IOException {
    long millis = holdMillis();
    Shell.pause(millis);
    return millis;
  }

  public void say(String line) {
    journal.say(line);
  }
}
