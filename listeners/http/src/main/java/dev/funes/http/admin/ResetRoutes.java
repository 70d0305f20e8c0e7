package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.Errors;
import dev.funes.broker.RequestContext;
import dev.funes.http.web.Request;
import dev.funes.http.web.Response;
import dev.funes.http.web.Route;
import dev.funes.proto.v1.FetchOffsetsRequest;
import dev.funes.proto.v1.ResetOffsetsRequest;
import dev.funes.proto.v1.ResetOffsetsResponse;
import dev.funes.proto.v1.ResetTopic;
import dev.funes.proto.v1.StoredOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The routes that reset the offsets of a consumer group and undo a reset. Thread-safe. */
final class ResetRoutes {
  private static final Map<String, String> FIELDS =
      Map.of("topic", "topics", "partition", "topics");

  private final Broker broker;
  private final Set<String> undoing = ConcurrentHashMap.newKeySet();

  record Undo(@Nullable Long historyId, @Nullable Boolean dryRun) {}

  ResetRoutes(Broker broker) {
    this.broker = broker;
  }

  List<Route> routes() {
    return List.of(
        Route.post(AdminRoutes.GROUP + "/reset", Fields.renamed(FIELDS, this::reset)),
        Route.post(AdminRoutes.GROUP + "/undo", this::undo));
  }

  private Response reset(Request request) {
    request.allowQuery();
    ResetBody body = request.json(ResetBody.class);
    ResetOffsetsRequest.Builder reset = body.toRequest(request.path("group"));
    if (body.to() == ResetBody.To.HISTORY) {
      long historyId = Inputs.atLeast("historyId", 0, body.historyId());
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
    ResetOffsetsResponse result =
        request.call(() -> broker.offsets().reset(request.context(), reset.build()));
    return Response.json(ResetJson.of(result, reset.getDryRun()));
  }

  private Response undo(Request request) {
    request.allowQuery();
    Undo body = request.body().length == 0 ? new Undo(null, null) : request.json(Undo.class);
    ResetOffsetsRequest undo =
        ResetOffsetsRequest.newBuilder()
            .setGroup(request.path("group"))
            .setUndo(true)
            .setDryRun(Boolean.TRUE.equals(body.dryRun()))
            .build();
    ResetOffsetsResponse result;
    if (body.historyId() == null) {
      result = request.call(() -> broker.offsets().reset(request.context(), undo));
    } else {
      long historyId = Inputs.atLeast("historyId", 1, body.historyId());
      result = request.call(() -> undoOnly(request.context(), undo, historyId));
    }
    return Response.json(ResetJson.of(result, undo.getDryRun()));
  }

  /** Checks with a dry run that the undo reverts this entry. */
  private CompletableFuture<ResetOffsetsResponse> undoOnly(
      RequestContext context, ResetOffsetsRequest undo, long historyId) {
    String group = undo.getGroup();
    // Otherwise both requests of a double click could pass the check.
    if (!undoing.add(group)) {
      throw new BrokerException(Errors.retry("another undo of this group is in progress", 0));
    }
    return CompletableFuture.completedFuture(undo.toBuilder().setDryRun(true).build())
        .thenCompose(dryRun -> broker.offsets().reset(context, dryRun))
        .thenCompose(
            plan -> {
              if (plan.getUndoneId() != historyId) {
                String message =
                    "an undo would now revert history entry %d, not %d; nothing was changed"
                        .formatted(plan.getUndoneId(), historyId);
                throw new BrokerException(
                    Errors.of(ErrorCode.OFFSET_CONFLICT, message).withField("historyId"));
              }
              return undo.getDryRun()
                  ? CompletableFuture.completedFuture(plan)
                  : broker.offsets().reset(context, undo);
            })
        .whenComplete((_, _) -> undoing.remove(group));
  }
}
