package dev.funes.http;

import dev.funes.broker.Listener;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.ListenerContext;
import dev.funes.http.admin.AdminRoutes;
import dev.funes.http.console.ConsoleRoutes;
import dev.funes.http.management.ManagementRoutes;
import dev.funes.http.monitoring.MonitoringRoutes;
import dev.funes.http.records.RecordRoutes;
import dev.funes.http.registry.RegistryRoutes;
import dev.funes.http.session.ConsoleSessions;
import dev.funes.http.session.SessionRoutes;
import dev.funes.http.transport.HttpLimits;
import dev.funes.http.transport.HttpServer;
import dev.funes.http.web.HttpRoute;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Serves the HTTP API, the schema registry, the metrics and the console on nodes that have an
 * {@code http-port}.
 */
public final class HttpListener implements Listener {
  @Override
  public String name() {
    return "http";
  }

  @Override
  public Optional<Running> start(ListenerContext node) throws IOException {
    Optional<ListenerAddress> address = node.address(name());
    if (address.isEmpty()) {
      return Optional.empty();
    }
    ConsoleSessions sessions = ConsoleSessions.of(node);
    List<HttpRoute> routes = new ArrayList<>(routes(node, sessions));
    routes.addAll(ManagementRoutes.of(node));
    return Optional.of(
        HttpServer.start(node, address.get(), routes, sessions, HttpLimits.DEFAULTS));
  }

  /** The console, and the routes of the OpenAPI description. */
  static List<HttpRoute> routes(ListenerContext node, ConsoleSessions sessions) {
    return Stream.of(
            SessionRoutes.of(node.broker(), sessions),
            RecordRoutes.of(node),
            AdminRoutes.of(node),
            RegistryRoutes.of(node.broker().schemas()),
            MonitoringRoutes.of(node),
            ConsoleRoutes.of())
        .flatMap(List::stream)
        .toList();
  }
}
