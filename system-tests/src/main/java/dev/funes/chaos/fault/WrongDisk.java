package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.FaultImpact;
import dev.funes.client.Admin;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.TopicSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Starts nodes on the wrong data directories, and gives them the right ones after they have exited.
 */
public record WrongDisk(Kind kind) implements Fault {
  private static final Duration FOUNDING_TIME = Duration.ofSeconds(40);
  private static final Duration EXIT_TIME = Duration.ofSeconds(45);

  /** What the nodes find on their disks. */
  public enum Kind {
    /** A majority starts on empty directories, before the last node. */
    EMPTY,
    /** One node starts on a copy from before its last run. */
    OLDER
  }

  @Override
  public String name() {
    return "wrong-disk-" + kind.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return FaultPrerequisites.nothing();
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    return kind == Kind.EMPTY ? emptyMajority(context) : olderCopy(context);
  }

  private FaultEvidence emptyMajority(FaultContext context) throws IOException {
    List<ChaosNode> nodes = context.shuffled();
    List<ChaosNode> emptied = nodes.subList(1, nodes.size());
    Map<String, Integer> topics = new TreeMap<>();
    try (Admin admin = context.cluster().patientAdmin()) {
      admin.listTopics().forEach(topic -> topics.put(topic.name(), topic.partitionCount()));
    }
    context.begin(name(), nodes, FaultImpact.MAJORITY);
    for (ChaosNode node : nodes) {
      node.killAndHold();
    }
    Map<ChaosNode, Long> logPositions = new LinkedHashMap<>();
    try {
      for (ChaosNode node : emptied) {
        Files.move(node.disk().data(), aside(node));
        logPositions.put(node, node.logPosition());
        node.start();
      }
      if (createTopics(context.cluster(), topics)) {
        return new FaultEvidence("the empty nodes founded a second cluster");
      }
      nodes.getFirst().start();
      for (var each : logPositions.entrySet()) {
        awaitMessage(each.getKey(), each.getValue(), "had data before");
      }
      return new FaultEvidence("the empty nodes waited, and exited when the last node returned");
    } finally {
      putBack(logPositions.keySet());
      nodes.forEach(ChaosNode::start);
    }
  }

  /** As applications do at their start, so that a second cluster would acknowledge their writes. */
  private static boolean createTopics(ChaosCluster cluster, Map<String, Integer> topics)
      throws IOException {
    Map<String, Integer> missing = new TreeMap<>(topics);
    long end = System.nanoTime() + FOUNDING_TIME.toNanos();
    try (Admin admin = cluster.admin()) {
      while (System.nanoTime() - end < 0) {
        missing
            .entrySet()
            .removeIf(topic ->
                System.nanoTime() - end < 0 && create(admin, topic.getKey(), topic.getValue()));
        Shell.pause(200);
      }
    }
    return missing.size() < topics.size();
  }

  private static boolean create(Admin admin, String name, int partitions) {
    try {
      admin.createTopic(name, partitions, TopicSettings.DEFAULTS);
      return true;
    } catch (FunesException e) {
      return e.code() == ErrorCode.TOPIC_EXISTS;
    }
  }

  private FaultEvidence olderCopy(FaultContext context) throws IOException {
    ChaosNode node = context.shuffled().getFirst();
    Path data = node.disk().data();
    Path copy = data.resolveSibling("older");
    context.begin(name(), List.of(node), FaultImpact.MINORITY);
    node.killAndHold();
    try {
      Shell.must("cp", "-a", data.toString(), copy.toString());
    } finally {
      node.start();
    }
    context.cluster().awaitRecovered();
    context.hold();
    node.killAndHold();
    Files.move(data, aside(node));
    try {
      Files.move(copy, data);
      long position = node.logPosition();
      node.start();
      awaitMessage(node, position, "is an older copy");
      return new FaultEvidence("node " + node.id() + " exited on an older copy of its directory");
    } finally {
      putBack(List.of(node));
      node.start();
    }
  }

  private static void awaitMessage(ChaosNode node, long logPosition, String text)
      throws IOException {
    long end = System.nanoTime() + EXIT_TIME.toNanos();
    while (!node.logSince(logPosition).contains(text)) {
      if (System.nanoTime() - end > 0) {
        throw new IOException("node " + node.id() + " keeps running on the wrong disk");
      }
      Shell.pause(200);
    }
  }

  private static void putBack(Collection<ChaosNode> nodes) throws IOException {
    for (ChaosNode node : nodes) {
      node.killAndHold();
      Shell.must("rm", "-rf", node.disk().data().toString());
      Files.move(aside(node), node.disk().data());
    }
  }

  private static Path aside(ChaosNode node) {
    return node.disk().data().resolveSibling("current");
  }
}
