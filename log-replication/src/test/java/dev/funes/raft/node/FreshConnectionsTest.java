package dev.funes.raft.node;

import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.UnreachableNodes;
import dev.funes.raft.ratis.RatisIds;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

class FreshConnectionsTest {
  @Test
  void renewsTheConnectionsToANodeOnceWhenItIsReachableAgain() {
    List<RaftPeerId> renewed = new CopyOnWriteArrayList<>();
    UnreachableNodes unreachable = new UnreachableNodes();
    var connections =
        new FreshConnections(
            RatisIds.peerId(new NodeId(1)), renewed::add, unreachable::snapshot, () -> 0);
    unreachable.add(new NodeId(2));
    unreachable.add(new NodeId(3));
    connections.check(List.of());

    unreachable.remove(new NodeId(2));
    connections.check(List.of());
    connections.check(List.of());

    await()
        .during(Duration.ofMillis(200))
        .until(() -> renewed.equals(List.of(RatisIds.peerId(new NodeId(2)))));
  }
}
