package dev.funes.chaos.cluster;

import dev.funes.proto.v1.AddNodeRequest;
import dev.funes.proto.v1.BalanceRequest;
import dev.funes.proto.v1.ClusterNode;
import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.ClusterServiceGrpc.ClusterServiceBlockingStub;
import dev.funes.proto.v1.DescribeClusterRequest;
import dev.funes.proto.v1.DrainNodeRequest;
import dev.funes.proto.v1.RemoveNodeRequest;
import dev.funes.proto.v1.ReplaceNodeRequest;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Changes cluster membership through the admin API. Every request is idempotent, and is retried on
 * all running nodes until one succeeds.
 */
public final class MembershipChanges {
  private static final long CALL_SECONDS = 15;
  private static final Duration CHANGE = Duration.ofMinutes(2);

  private final ChaosCluster cluster;

  public MembershipChanges(ChaosCluster cluster) {
    this.cluster = cluster;
  }

  /** Adds a node that was started with {@code --join}. */
  public void add(ChaosNode node) throws IOException {
    call(
        "add node " + node.id(),
        stub -> {
          var _ = stub.addNode(AddNodeRequest.newBuilder().setNode(message(node)).build());
        });
  }

  /** Replaces a lost node with one that was started with {@code --join}. */
  public void replace(int gone, ChaosNode successor) throws IOException {
    call(
        "replace node " + gone,
        stub -> {
          var _ =
              stub.replaceNode(
                  ReplaceNodeRequest.newBuilder()
                      .setNodeId(gone)
                      .setSuccessor(message(successor))
                      .build());
        });
  }

  /** Moves everything away from a node. */
  public void drain(int nodeId) throws IOException {
    call(
        "drain node " + nodeId,
        stub -> {
          var _ = stub.drainNode(DrainNodeRequest.newBuilder().setNodeId(nodeId).build());
        });
  }

  /** Removes a drained node. */
  public void remove(int nodeId) throws IOException {
    call(
        "remove node " + nodeId,
        stub -> {
          var _ = stub.removeNode(RemoveNodeRequest.newBuilder().setNodeId(nodeId).build());
        });
  }

  /** Rebalances the Raft groups. */
  public void balance() throws IOException {
    call(
        "balance",
        stub -> {
          var _ = stub.balance(BalanceRequest.getDefaultInstance());
        });
  }

  /** Waits until all replica moves have finished. */
  public void awaitMoved() throws IOException {
    cluster.await("the moves to finish", status -> status.movesLeft() == 0 && !status.balancing());
  }

  /** Waits until a node is no longer a member, and requires that the cluster retires its id. */
  public void awaitRetired(int nodeId) throws IOException {
    cluster.await(
        "node " + nodeId + " to be retired",
        status -> status.nodes().stream().noneMatch(node -> node.address().nodeId() == nodeId));
    call(
        "describe",
        stub -> {
          if (!stub.describeCluster(DescribeClusterRequest.getDefaultInstance())
              .getRetiredNodesList()
              .contains(nodeId)) {
            throw Status.UNAVAILABLE
                .withDescription("node " + nodeId + " is not listed as retired")
                .asRuntimeException();
          }
        });
  }

  private void call(String what, Consumer<ClusterServiceBlockingStub> request) throws IOException {
    long begin = System.nanoTime();
    String last = "no node is running";
    while (System.nanoTime() - begin < CHANGE.toNanos()) {
      for (ChaosNode node : running()) {
        ManagedChannel channel =
            ManagedChannelBuilder.forAddress(node.address().host(), node.address().port())
                .usePlaintext()
                .build();
        try {
          request.accept(
              ClusterServiceGrpc.newBlockingStub(channel)
                  .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS));
          return;
        } catch (StatusRuntimeException e) {
          last = node.server() + ": " + e.getMessage();
        } finally {
          channel.shutdownNow();
        }
      }
      Shell.pause(500);
    }
    throw new IOException(what + ": " + last);
  }

  private List<ChaosNode> running() {
    return cluster.nodes().stream().filter(ChaosNode::runs).toList();
  }

  private static ClusterNode message(ChaosNode node) {
    NodeNetwork.NodeAddress address = node.address();
    return ClusterNode.newBuilder()
        .setNodeId(node.id())
        .setHost(address.host())
        .setPort(address.port())
        .setRaftPort(address.raftPort())
        .build();
  }
}
