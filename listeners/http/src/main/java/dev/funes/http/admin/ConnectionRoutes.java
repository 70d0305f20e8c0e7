package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.broker.ConnectionApi;
import dev.funes.http.web.ErrorFieldNames;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.InputChecks;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.CloseConnectionRequest;
import dev.funes.proto.v1.ConnectionSummary;
import dev.funes.proto.v1.ListConnectionsRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routes that list and close client connections. */
record ConnectionRoutes(Broker broker) {
  private static final String CONNECTIONS = "/api/v1/connections";
  private static final int LIMIT_DEFAULT = 100;

  record Page(int total, List<Integer> missingNodes, List<Summary> connections) {}

  record Summary(
      String id,
      int node,
      String protocol,
      String address,
      String user,
      @Nullable String name,
      @Nullable String software,
      boolean tls,
      long connectedMillis) {
    static Summary of(ConnectionSummary each) {
      return new Summary(
          each.getId(),
          each.getNodeId(),
          each.getProtocol(),
          each.getAddress(),
          each.getUser(),
          ApiValues.text(each.getName()),
          ApiValues.text(each.getSoftware()),
          each.getTls(),
          each.getConnectedMillis());
    }
  }

  List<HttpRoute> routes() {
    return List.of(
        HttpRoute.get(CONNECTIONS, ErrorFieldNames.renamed(this::list)),
        HttpRoute.delete(CONNECTIONS + "/{id}", this::close));
  }

  private WebResponse list(WebRequest request) {
    request.allowQuery("search", "protocol", "node", "after", "limit");
    ListConnectionsRequest list =
        ListConnectionsRequest.newBuilder()
            .setSearch(request.query("search").orElse(""))
            .setProtocol(request.query("protocol").orElse(""))
            .setNodeId(request.query("node").map(InputChecks::nodeId).orElse(0))
            .setAfter(request.query("after").orElse(""))
            .setLimit(
                (int)
                    request.queryLong(
                        "limit", 1, ConnectionApi.PAGE_CONNECTIONS_MAX, LIMIT_DEFAULT))
            .build();
    var page = request.call(() -> broker.connections().list(request.context(), list));
    return WebResponse.json(
        new Page(
            page.getTotal(),
            page.getMissingNodesList(),
            page.getConnectionsList().stream().map(Summary::of).toList()));
  }

  private WebResponse close(WebRequest request) {
    request.allowQuery();
    InputChecks.requireNoBody(request);
    var close = CloseConnectionRequest.newBuilder().setId(request.path("id")).build();
    if (!request.call(() -> broker.connections().close(request.context(), close)).hasClosed()) {
      throw new HttpProblem(
          404, "NOT_FOUND", "connection " + close.getId() + " is not open", "id", 0);
    }
    return WebResponse.noContent();
  }
}
