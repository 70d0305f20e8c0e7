package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.http.web.ErrorFieldNames;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.InputChecks;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.FetchOffsetsRequest;
import dev.funes.proto.v1.ResetOffsetsRequest;
import dev.funes.proto.v1.ResetOffsetsResponse;
import dev.funes.proto.v1.ResetTopic;
import dev.funes.proto.v1.StoredOffset;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The routes that reset the offsets of a consumer group and undo a reset. */
record ResetRoutes(Broker broker) {
  private static final Map<String, String> FIELDS =
      Map.of("topic", "topics", "partition", "topics");

  record Undo(@Nullable Long historyId, @Nullable Boolean dryRun) {}

  List<HttpRoute> routes() {
    return List.of(
        HttpRoute.post(AdminRoutes.GROUP + "/reset", ErrorFieldNames.renamed(FIELDS, this::reset)),
        HttpRoute.post(AdminRoutes.GROUP + "/undo", ErrorFieldNames.renamed(this::undo)));
  }

  private WebResponse reset(WebRequest request) {
    request.allowQuery();
    ResetBody body = request.json(ResetBody.class);
    ResetOffsetsRequest.Builder reset = body.toRequest(request.path("group"));
    if (body.to() == ResetBody.To.HISTORY) {
      long historyId = InputChecks.atLeast("historyId", 0, body.historyId());
      FetchOffsetsRequest fetch =
          FetchOffsetsRequest.newBuilder()
              .setGroup(reset.getGroup())
              .addAllTopics(
                  reset.getTopicsList().stream().map(ResetTopic::getTopic).distinct().toList())
              .setHistoryId(historyId)
              .build();
      List<StoredOffset> past =
          request.call(() -> broker.offsets().fetch(request.context(), fetch)).getOffsetsList();
      reset.setTargets(HistoryTargets.of(historyId, past, reset.getTopicsList())).clearTopics();
    }
    return WebResponse.json(ResetJson.of(execute(request, reset.build()), reset.getDryRun()));
  }

  private WebResponse undo(WebRequest request) {
    request.allowQuery();
    Undo body = request.body().length == 0 ? new Undo(null, null) : request.json(Undo.class);
    ResetOffsetsRequest.Builder undo =
        ResetOffsetsRequest.newBuilder().setGroup(request.path("group")).setUndo(true);
    if (body.historyId() != null) {
      undo.setUndoId(InputChecks.atLeast("historyId", 1, body.historyId()));
      // The coordinator checks the id atomically, unless it runs a version that ignores it.
      long undoneId = execute(request, undo.setDryRun(true).build()).getUndoneId();
      if (undoneId != undo.getUndoId()) {
        throw new BrokerException(BrokerErrors.undoConflict(undoneId, undo.getUndoId()));
      }
    }
    undo.setDryRun(Boolean.TRUE.equals(body.dryRun()));
    return WebResponse.json(ResetJson.of(execute(request, undo.build()), undo.getDryRun()));
  }

  private ResetOffsetsResponse execute(WebRequest request, ResetOffsetsRequest reset) {
    return request.call(() -> broker.offsets().reset(request.context(), reset));
  }
}
