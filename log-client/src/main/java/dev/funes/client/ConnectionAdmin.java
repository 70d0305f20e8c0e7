package dev.funes.client;

import dev.funes.proto.v1.CloseConnectionRequest;
import dev.funes.proto.v1.CloseConnectionResponse;
import dev.funes.proto.v1.ConnectionServiceGrpc;
import dev.funes.proto.v1.ListConnectionsRequest;
import dev.funes.proto.v1.ListConnectionsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Lists and closes the client connections of every protocol and node. Obtain it from {@link
 * Admin#clientConnections}. Thread-safe.
 */
public final class ConnectionAdmin {

  private final UnaryCalls calls;

  ConnectionAdmin(UnaryCalls calls) {
    this.calls = calls;
  }

  /** Returns every client connection. Needs DESCRIBE on the cluster. */
  public ConnectionList list() {
    return list("", "", 0);
  }

  /**
   * Returns the connections that match. Needs DESCRIBE on the cluster.
   *
   * @param search part of the id, address, user, name or software, in any case; empty for all
   * @param protocol such as {@code kafka}; empty for all
   * @param node the id of a node; 0 for all
   */
  public ConnectionList list(String search, String protocol, int node) {
    var request =
        ListConnectionsRequest.newBuilder().setSearch(search).setProtocol(protocol).setNodeId(node);
    List<ConnectionInfo> found = new ArrayList<>();
    Set<Integer> missing = new TreeSet<>();
    while (true) {
      ListConnectionsResponse page = page(request.build());
      page.getConnectionsList().forEach(each -> found.add(new ConnectionInfo(each)));
      missing.addAll(page.getMissingNodesList());
      if (page.getTotal() == page.getConnectionsCount()) {
        return new ConnectionList(found, missing);
      }
      request.setAfter(found.get(found.size() - 1).id());
    }
  }

  /**
   * Closes a connection. Its client may connect again. Needs ALTER on the cluster.
   *
   * @return the connection; empty if no open one has this id
   */
  public Optional<ConnectionInfo> close(String id) {
    var result =
        calls.executeOnce(
            ConnectionServiceGrpc.getCloseConnectionMethod(),
            CloseConnectionRequest.newBuilder().setId(id).build());
    CloseConnectionResponse response = result.value();
    if (response == null) {
      throw result.exception();
    }
    return response.hasClosed()
        ? Optional.of(new ConnectionInfo(response.getClosed()))
        : Optional.empty();
  }

  private ListConnectionsResponse page(ListConnectionsRequest request) {
    return calls.callSlow(ConnectionServiceGrpc.getListConnectionsMethod(), request);
  }
}
