package dev.funes.http.monitoring;

import dev.funes.broker.ErrorCode;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.MetricsApi;
import dev.funes.broker.Readiness;
import dev.funes.http.web.Json;
import dev.funes.http.web.Problem;
import dev.funes.http.web.Response;
import dev.funes.http.web.Route;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The routes for metrics and health. */
public final class MonitoringRoutes {
  private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";

  record Status(String status) {}

  private MonitoringRoutes() {}

  public static List<Route> of(ListenerContext node) {
    MetricsApi metrics = node.broker().metrics();
    return List.of(
        Route.get(
            "/metrics",
            request ->
                Response.of(
                    200, PROMETHEUS_TEXT, request.await(metrics.scrape(request.context())))),
        // A node that cannot continue exits, so a response is the whole check.
        Route.get("/healthz", _ -> Response.json(new Status("ok"))).asPublic(),
        Route.get("/readyz", request -> response(request.await(metrics.readiness()))).asPublic());
  }

  private static Response response(Readiness readiness) {
    if (readiness.isReady()) {
      return Response.json(new Status("ready"));
    }
    String detail = "the node is not ready: " + String.join("; ", readiness.reasons());
    Map<String, Object> document =
        new LinkedHashMap<>(
            new Problem(503, ErrorCode.UNAVAILABLE.name(), detail, "", 0).document());
    document.put("reasons", readiness.reasons());
    return Response.of(503, "application/problem+json", Json.write(document));
  }
}
