package dev.funes.replication.stall;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Orders the exits of stalled nodes. Two voters of one Raft group never get the same turn. Other
 * nodes may, so the last turn does not get later as the cluster grows.
 */
final class ExitTurns {

  private ExitTurns() {}

  /** Returns a node's turn, from 0. */
  static int of(NodeId self, Placement placement, List<NodeId> metadataVoters) {
    List<List<NodeId>> groups = new ArrayList<>(placement.dataReplicas().values());
    groups.add(metadataVoters);
    Map<NodeId, List<BitSet>> takenTurns = new HashMap<>();
    for (List<NodeId> voters : groups) {
      BitSet shared = new BitSet();
      voters.forEach(node -> takenTurns.computeIfAbsent(node, _ -> new ArrayList<>()).add(shared));
    }
    for (NodeEndpoint node : placement.nodes()) {
      List<BitSet> own = takenTurns.getOrDefault(node.id(), List.of());
      BitSet taken = new BitSet();
      own.forEach(taken::or);
      int turn = taken.nextClearBit(0);
      if (node.id().equals(self)) {
        return turn;
      }
      own.forEach(group -> group.set(turn));
    }
    return 0;
  }
}
