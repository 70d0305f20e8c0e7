package dev.funes.http.management;

import dev.funes.broker.ConnectionApi;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.gateway.GatewayLimits;
import dev.funes.proto.v1.CloseConnectionRequest;
import dev.funes.proto.v1.ConnectionSummary;
import dev.funes.proto.v1.ListConnectionsRequest;
import dev.funes.proto.v1.ListConnectionsResponse;
import dev.funes.security.Operation;
import dev.funes.security.UserTag;
import java.util.ArrayList;
import java.util.List;

/**
 * The AMQP, MQTT and STOMP connections of all nodes that the principal of one request may see: all
 * for a monitor, and otherwise its own. A node that does not respond is left out. Its methods
 * block.
 */
record VisibleConnections(ManagementCall call) {
  /** A response is built in memory. */
  private static final int ITEMS_MAX = 100_000;

  /** The name that RabbitMQ's API knows a connection by. Its id makes it unique. */
  static String name(ConnectionSummary connection) {
    return connection.getAddress() + " -> " + connection.getId();
  }

  /** Covers the virtual host of the path, if it has one. */
  List<ConnectionSummary> list(boolean details) {
    return list(details, "");
  }

  /** Returns the connection with this name, with its details. */
  ConnectionSummary named(String name) {
    String id = name.substring(name.lastIndexOf(' ') + 1);
    return (id.matches("[0-9a-z-]{3,20}") ? list(true, id) : List.<ConnectionSummary>of())
        .stream()
            .filter(each -> name(each).equals(name))
            .findAny()
            .orElseThrow(ManagementErrors::notFound);
  }

  /** An administrator may close any connection, and a user with a tag its own. */
  void close(ConnectionSummary connection) {
    ManagementUser user = call.user();
    UserTag needed =
        connection.getUser().equals(user.name()) ? UserTag.MANAGEMENT : UserTag.ADMINISTRATOR;
    var close = CloseConnectionRequest.newBuilder().setId(connection.getId()).build();
    call.request().call(() -> api().close(user.onCluster(needed, Operation.ALTER), close));
  }

  private List<ConnectionSummary> list(boolean details, String search) {
    ManagementUser user = call.user();
    RequestContext context = user.onCluster(UserTag.MANAGEMENT, Operation.DESCRIBE);
    boolean seesAll = user.isMonitor();
    List<ConnectionSummary> found = new ArrayList<>();
    long items = 0;
    for (NodeEndpoint node : call.node().broker().view().placement().nodes()) {
      var request =
          ListConnectionsRequest.newBuilder()
              .setNodeId(node.id().value())
              .setSearch(search)
              .setDetails(details);
      ListConnectionsResponse page;
      do {
        page = call.request().call(() -> api().list(context, request.build()));
        for (ConnectionSummary each : page.getConnectionsList()) {
          request.setAfter(each.getId());
          if (!each.getVirtualHost().isEmpty()
              && (seesAll || each.getUser().equals(user.name()))
              && (!call.hasHost() || each.getVirtualHost().equals(call.host()))) {
            found.add(each);
            items += 1 + each.getChannelsCount() + each.getConsumersCount();
          }
        }
        GatewayLimits.require(
            "the connections, channels and consumers of a list", items, ITEMS_MAX);
      } while (page.getTotal() > page.getConnectionsCount());
    }
    return found;
  }

  private ConnectionApi api() {
    return call.node().broker().connections();
  }
}
