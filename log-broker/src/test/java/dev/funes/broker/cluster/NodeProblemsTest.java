package dev.funes.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.proto.v1.Node;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeProblemsTest {
  @Test
  void thePortsOfOnePairOfNodesShareALineForEachReason() {
    Node.Builder node = node(3);
    addPath(node, 1, "port", 7070, "lost");
    addPath(node, 1, "raft-port", 7080, "refused");
    addPath(node, 1, "entries-port", 7081, "lost");
    addPath(node, 2, "port", 7070, "lost");

    assertThat(NodeProblems.ofPaths(List.of(node.build())))
        .containsExactly(
            "node 3 cannot reach node 1 on port 7070, entries-port 7081: lost",
            "node 3 cannot reach node 1 on raft-port 7080: refused",
            "node 3 cannot reach node 2 on port 7070: lost");
  }

  @Test
  void aLostHostOfALargeClusterDoesNotFillTheStatus() {
    List<Node> nodes = new ArrayList<>();
    for (int id = 2; id <= 128; id++) {
      Node.Builder node = node(id);
      addPath(node, 1, "port", 7070, "lost");
      nodes.add(node.build());
    }

    assertThat(NodeProblems.ofPaths(nodes))
        .hasSize(NodeProblems.PATH_LINES_MAX + 1)
        .last()
        .asString()
        .startsWith("103 more network paths are broken");
  }

  private static Node.Builder node(int id) {
    Node.Builder node = Node.newBuilder();
    node.getAddressBuilder().setNodeId(id);
    return node;
  }

  private static void addPath(Node.Builder from, int to, String name, int port, String reason) {
    from.addBrokenPathsBuilder().setToNodeId(to).setPortName(name).setPort(port).setReason(reason);
  }
}
