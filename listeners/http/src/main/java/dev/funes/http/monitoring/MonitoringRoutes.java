package dev.funes.http.monitoring;

import dev.funes.broker.ErrorCode;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.MetricsApi;
import dev.funes.broker.Readiness;
import dev.funes.http.web.ApiJson;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.WebResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The routes for metrics and health. */
public final class MonitoringRoutes {
  private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";

  record Status(String status) {}

  private MonitoringRoutes() {}

  public static List<HttpRoute> of(ListenerContext node) {
    MetricsApi metrics = node.broker().metrics();
    return List.of(
        HttpRoute.get(
            "/metrics",
            request ->
                WebResponse.of(
                    200, PROMETHEUS_TEXT, request.await(metrics.scrape(request.context())))),
        // A node that cannot continue exits, so a response is the whole check.
        HttpRoute.get("/healthz", _ -> WebResponse.json(new Status("ok"))).asPublic(),
        HttpRoute.get("/readyz", request -> response(request.await(metrics.readiness())))
            .asPublic());
  }

  private static WebResponse response(Readiness readiness) {
    if (readiness.isReady()) {
      return WebResponse.json(new Status("ready"));
    }
    String detail = "the node is not ready: " + String.join("; ", readiness.reasons());
    Map<String, Object> document =
        new LinkedHashMap<>(
            new HttpProblem(503, ErrorCode.UNAVAILABLE.name(), detail, "", 0).document());
    document.put("reasons", readiness.reasons());
    return WebResponse.of(503, "application/problem+json", ApiJson.write(document));
  }
}
