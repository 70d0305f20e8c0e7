package dev.funes.http.monitoring;

import dev.funes.broker.ListenerContext;
import dev.funes.http.web.Response;
import dev.funes.http.web.Route;
import java.util.List;

/** The routes for metrics and health. */
public final class MonitoringRoutes {
  private MonitoringRoutes() {}

  public static List<Route> of(ListenerContext node) {
    return List.of(
        Route.get(
            "/metrics",
            request ->
                Response.of(
                    200,
                    "text/plain; version=0.0.4; charset=utf-8",
                    request.await(node.broker().metrics().scrape(request.context())))));
  }
}
