package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.Shell;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** Follows one start of a node in its log. */
final class NodeStart {
  /** The steps of a start, each with a part of the line that the node logs. */
  enum Phase {
    /** It has begun to restore a replica from its checkpoint and its Raft log. */
    RECOVERING(": opening the checkpoint of index "),
    /** It has opened its ports, and catches up with the leaders. */
    STARTED(" started with client address "),
    /** It needs entries that a leader has purged. */
    COPYING(": copying a checkpoint from node "),
    /** It has copied one checkpoint. */
    COPIED(": copied the checkpoint of index "),
    /** It has caught up. */
    READY(" is ready");

    private final String text;

    Phase(String text) {
      this.text = text;
    }
  }

  /** Allows for other faults, which may keep the node from its peers for a while. */
  private static final Duration WAIT_MAX = Duration.ofMinutes(3);

  private static final long POLL_MILLIS = 20;

  private final ChaosNode node;
  private final long logPosition;

  private NodeStart(ChaosNode node, long logPosition) {
    this.node = node;
    this.logPosition = logPosition;
  }

  /** Starts a node that is held down. */
  static NodeStart of(ChaosNode node) throws IOException {
    NodeStart start = new NodeStart(node, node.logPosition());
    node.start();
    return start;
  }

  boolean hasReached(Phase phase) throws IOException {
    return node.logSince(logPosition).contains(phase.text);
  }

  /** Waits for the first of these phases, and returns its line. */
  String await(Phase... phases) throws IOException {
    Optional<String> line = await(WAIT_MAX, phases);
    if (line.isEmpty()) {
      throw new IOException(
          "node %d did not start within %d s".formatted(node.id(), WAIT_MAX.toSeconds()));
    }
    return line.get();
  }

  /** The same with another limit, after which the result is empty. */
  Optional<String> await(Duration limit, Phase... phases) throws IOException {
    long begin = System.nanoTime();
    while (true) {
      Optional<String> line =
          node.logSince(logPosition)
              .lines()
              .filter(each -> Stream.of(phases).anyMatch(phase -> each.contains(phase.text)))
              .findFirst();
      if (line.isPresent() || System.nanoTime() - begin >= limit.toNanos()) {
        return line;
      }
      Shell.pause(POLL_MILLIS);
    }
  }
}
