package dev.funes.cluster;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Takes the other nodes in turn for a periodic poll, so that a node's polling does not grow with
 * the cluster. Not thread-safe.
 */
public final class PollRounds {

  static final int NODES_PER_ROUND_MAX = 12;

  private final NodeId self;
  private int next;

  public PollRounds(NodeId self) {
    this.self = self;
    this.next = self.value(); // Nodes that start together do not all poll the same ones.
  }

  /** Returns the nodes to poll now. */
  public List<NodeId> next(Placement placement) {
    List<NodeId> others =
        placement.nodes().stream().map(NodeEndpoint::id).filter(id -> !id.equals(self)).toList();
    if (others.size() <= NODES_PER_ROUND_MAX) {
      return others;
    }
    int first = next % others.size();
    next = first + NODES_PER_ROUND_MAX;
    return IntStream.range(first, next).mapToObj(i -> others.get(i % others.size())).toList();
  }
}
