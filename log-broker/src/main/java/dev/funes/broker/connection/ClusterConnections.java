package dev.funes.broker.connection;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ConnectionApi;
import dev.funes.broker.PeerClient;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.proto.v1.CloseConnectionRequest;
import dev.funes.proto.v1.CloseConnectionResponse;
import dev.funes.proto.v1.ListConnectionsRequest;
import dev.funes.proto.v1.ListConnectionsResponse;
import dev.funes.replication.node.Replica;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Implements {@link ConnectionApi} by asking the nodes that hold the sockets. Thread-safe. */
public final class ClusterConnections implements ConnectionApi {
  private static final int LIST_MILLIS_MAX = 3_000;

  private final Replica replica;
  private final NodeSockets local;
  private final PeerClient peers;

  public ClusterConnections(Replica replica, NodeSockets local, PeerClient peers) {
    this.replica = replica;
    this.local = local;
    this.peers = peers;
  }

  @Override
  public CompletableFuture<ListConnectionsResponse> list(
      RequestContext context, ListConnectionsRequest request) {
    ConnectionQuery query = ConnectionQuery.of(request);
    if (context.forwarded()) {
      return completedFuture(local.list(query));
    }
    var page = completedFuture(ListConnectionsResponse.newBuilder());
    for (NodeId node : selected(request.getNodeId())) {
      if (node.value() >= query.after().node()) {
        var part =
            node.equals(replica.self()) ? completedFuture(local.list(query)) : ask(node, request);
        page = page.thenCombine(part, (merged, next) -> append(merged, next, query.limit()));
      }
    }
    return page.thenApply(ListConnectionsResponse.Builder::build);
  }

  @Override
  public CompletableFuture<CloseConnectionResponse> close(
      RequestContext context, CloseConnectionRequest request) {
    ConnectionId id = ConnectionId.parse("id", request.getId());
    NodeId node = new NodeId(id.node());
    if (context.forwarded() || node.equals(replica.self())) {
      return completedFuture(local.close(context, id));
    }
    return replica.placement().node(node) == null
        ? completedFuture(CloseConnectionResponse.getDefaultInstance())
        : context
            .peers()
            .write(
                node,
                request.toBuilder().setForwarded(true).build(),
                CloseConnectionResponse.class);
  }

  private List<NodeId> selected(int wanted) {
    List<NodeId> nodes =
        replica.placement().nodes().stream()
            .map(NodeEndpoint::id)
            .filter(node -> wanted == 0 || node.value() == wanted)
            .sorted()
            .toList();
    if (nodes.isEmpty()) {
      throw new BrokerException(
          BrokerErrors.invalid("node_id", "node " + wanted + " is not in the cluster"));
    }
    return nodes;
  }

  private CompletableFuture<ListConnectionsResponse> ask(
      NodeId node, ListConnectionsRequest request) {
    return peers
        .callDetached(
            node,
            request.toBuilder().setForwarded(true).build(),
            ListConnectionsResponse.class,
            LIST_MILLIS_MAX,
            BrokerErrors::unavailable)
        .exceptionally(
            _ -> ListConnectionsResponse.newBuilder().addMissingNodes(node.value()).build());
  }

  private static ListConnectionsResponse.Builder append(
      ListConnectionsResponse.Builder page, ListConnectionsResponse part, int limit) {
    int count = Math.min(part.getConnectionsCount(), limit - page.getConnectionsCount());
    return page.addAllConnections(part.getConnectionsList().subList(0, count))
        .setTotal(page.getTotal() + part.getTotal())
        .addAllMissingNodes(part.getMissingNodesList());
  }
}
