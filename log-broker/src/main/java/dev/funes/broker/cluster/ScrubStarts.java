package dev.funes.broker.cluster;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.PeerClient;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.proto.v1.StartScrubRequest;
import dev.funes.proto.v1.StartScrubResponse;
import dev.funes.replication.node.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Starts a scrub on one node, or on all nodes if the node id is 0. */
final class ScrubStarts {
  private static final int RESPONSE_MILLIS_MAX = 2_000;

  private final Replica replica;
  private final PeerClient peers;

  ScrubStarts(Replica replica, PeerClient peers) {
    this.replica = replica;
    this.peers = peers;
  }

  CompletableFuture<StartScrubResponse> start(int requested) {
    List<NodeId> nodes = new ArrayList<>();
    for (NodeEndpoint node : replica.placement().nodes()) {
      if (requested == 0 || node.id().value() == requested) {
        nodes.add(node.id());
      }
    }
    if (nodes.isEmpty()) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "node_id", "node_id must be a node of the cluster, was " + requested));
    }
    List<CompletableFuture<Boolean>> starts = nodes.stream().map(this::start).toList();
    return CompletableFuture.allOf(starts.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> {
          StartScrubResponse.Builder response = StartScrubResponse.newBuilder();
          for (int i = 0; i < nodes.size(); i++) {
            if (starts.get(i).join()) {
              response.addNodeIds(nodes.get(i).value());
            } else {
              response.addUnreachableNodeIds(nodes.get(i).value());
            }
          }
          return response.build();
        });
  }

  private CompletableFuture<Boolean> start(NodeId node) {
    if (node.equals(replica.self())) {
      replica.scrubber().startNow();
      return CompletableFuture.completedFuture(true);
    }
    StartScrubRequest request = StartScrubRequest.newBuilder().setNodeId(node.value()).build();
    return peers
        .call(
            node, request, StartScrubResponse.class, RESPONSE_MILLIS_MAX, BrokerErrors::unavailable)
        .handle((_, failure) -> failure == null);
  }
}
