package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.http.web.ErrorFieldNames;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.InputChecks;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.ExplainRequest;
import dev.funes.proto.v1.ExplainResponse;
import dev.funes.proto.v1.Figure;
import dev.funes.proto.v1.Finding;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The routes that explain the state of a topic, a consumer group, a queue or a node. */
record ExplanationRoutes(Broker broker) {
  record Explanation(
      String severity, String summary, List<FindingRow> findings, List<FigureRow> figures) {}

  record FindingRow(
      String severity, String code, String text, @Nullable String advice, List<FigureRow> figures) {
    static FindingRow of(Finding finding) {
      return new FindingRow(
          ApiValues.name(finding.getSeverity()),
          finding.getCode(),
          finding.getText(),
          ApiValues.text(finding.getAdvice()),
          finding.getFiguresList().stream().map(FigureRow::of).toList());
    }
  }

  record FigureRow(String name, @Nullable Double value, @Nullable String unit) {
    static FigureRow of(Figure figure) {
      return new FigureRow(
          figure.getName(), ApiValues.finite(figure.getValue()), ApiValues.text(figure.getUnit()));
    }
  }

  List<HttpRoute> routes() {
    return List.of(
        route(AdminRoutes.TOPIC, (explain, request) -> explain.setTopic(request.path("topic"))),
        route(AdminRoutes.GROUP, (explain, request) -> explain.setGroup(request.path("group"))),
        route(AdminRoutes.QUEUE, (explain, request) -> explain.setQueue(request.path("queue"))),
        route(
            "/api/v1/nodes/{node}",
            (explain, request) -> explain.setNodeId(InputChecks.nodeId(request.path("node")))));
  }

  private HttpRoute route(
      String subjectPath, BiConsumer<ExplainRequest.Builder, WebRequest> subject) {
    return HttpRoute.get(
        subjectPath + "/explanation",
        ErrorFieldNames.renamed(
            TopicRoutes.PATH_FIELDS,
            request -> {
              request.allowQuery();
              ExplainRequest.Builder explain = ExplainRequest.newBuilder();
              subject.accept(explain, request);
              return explain(request, explain.build());
            }));
  }

  private WebResponse explain(WebRequest request, ExplainRequest explain) {
    ExplainResponse found =
        request.call(() -> broker.diagnostics().explain(request.context(), explain));
    return WebResponse.json(
        new Explanation(
            ApiValues.name(found.getSeverity()),
            found.getSummary(),
            found.getFindingsList().stream().map(FindingRow::of).toList(),
            found.getFiguresList().stream().map(FigureRow::of).toList()));
  }
}
