package dev.funes.server.grpc.peer;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.proto.v1.ClusterMember;
import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.DescribeClusterRequest;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.Node;
import dev.funes.server.grpc.transport.FutureObserver;
import dev.funes.server.grpc.transport.PeerDialer;
import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/** Queries the other nodes about the cluster before this node starts. */
public final class FirstContact {

  /**
   * One node's view of the cluster.
   *
   * @param founded false if the node knows only its configuration
   * @param dataIds the data id of every member; empty for one that has not registered
   * @param retired the ids of removed nodes
   */
  public record PeerView(
      int respondedBy,
      String clusterId,
      boolean founded,
      int foundingRaftGroupCount,
      Map<Integer, String> dataIds,
      Set<Integer> retired,
      int featureLevel,
      int supportedFeatureLevel,
      int initialFeatureLevel) {}

  private FirstContact() {}

  /**
   * Returns the responses that arrive in time. It returns early once a node of a bootstrapped
   * cluster has responded, or all nodes have. It keeps connecting to an unreachable node until the
   * timeout, because that node may be starting.
   */
  public static List<PeerView> ask(PeerDialer dialer, List<NodeEndpoint> nodes, long millisMax)
      throws InterruptedException {
    Queue<PeerView> responses = new ConcurrentLinkedQueue<>();
    CompletableFuture<Void> enough = new CompletableFuture<>();
    List<ManagedChannel> channels = new ArrayList<>();
    List<CompletableFuture<?>> calls = new ArrayList<>();
    try {
      for (NodeEndpoint node : nodes) {
        ManagedChannel channel = dialer.channelTo(node).build();
        channels.add(channel);
        calls.add(
            call(channel, millisMax)
                .handle((response, failure) -> {
                  if (failure == null) {
                    PeerView view = view(response);
                    responses.add(view);
                    if (view.founded()) {
                      enough.complete(null);
                    }
                  }
                  return null;
                }));
      }
      var _ =
          CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
              .thenRun(() -> enough.complete(null));
      enough.get(millisMax, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return List.copyOf(responses);
    } catch (ExecutionException e) {
      throw new IllegalStateException("expected zero or more responses", e);
    } finally {
      channels.forEach(ManagedChannel::shutdownNow);
    }
    return List.copyOf(responses);
  }

  private static CompletableFuture<DescribeClusterResponse> call(
      ManagedChannel channel, long millisMax) {
    DescribeClusterRequest request = DescribeClusterRequest.newBuilder().setLocalOnly(true).build();
    return FutureObserver.call(response ->
        ClusterServiceGrpc.newStub(channel)
            .withWaitForReady()
            .withDeadlineAfter(millisMax, TimeUnit.MILLISECONDS)
            .describeCluster(request, response));
  }

  private static PeerView view(DescribeClusterResponse response) {
    return new PeerView(
        response.getNodeId(),
        response.getClusterId(),
        response.getFounded(),
        response.getFoundingRaftGroupCount() > 0
            ? response.getFoundingRaftGroupCount()
            : response.getDataRaftGroupCount(),
        response.getMembersList().stream()
            .collect(
                Collectors.toMap(
                    member -> member.getNode().getNodeId(),
                    ClusterMember::getDataId,
                    (a, _) -> a,
                    TreeMap::new)),
        new TreeSet<>(response.getRetiredNodesList()),
        response.getFeatureLevel(),
        response.getNodesList().stream().mapToInt(Node::getSupportedFeatureLevel).min().orElse(0),
        response.getNodesList().stream().mapToInt(Node::getInitialFeatureLevel).min().orElse(0));
  }
}
