package dev.funes.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.broker.Broker;
import dev.funes.broker.ImpactApi;
import dev.funes.http.web.ErrorFieldNames;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.InputChecks;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.AssessChangesRequest;
import dev.funes.proto.v1.AssessedChange;
import dev.funes.proto.v1.CreateQueueRequest;
import dev.funes.proto.v1.DeleteExchangeRequest;
import dev.funes.proto.v1.PurgeQueueRequest;
import dev.funes.proto.v1.TrimTopicRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The route that computes what changes would delete. */
record ImpactRoutes(Broker broker) {
  record Body(@Nullable List<@Nullable Change> changes) {}

  record Change(
      @Nullable String action,
      @Nullable String name,
      @Nullable Map<String, JsonNode> configs,
      @Nullable QueueBody settings,
      @Nullable List<@Nullable Start> before,
      @Nullable String topic,
      @Nullable String virtualHost) {}

  record Start(@Nullable Integer partition, @Nullable Long offset) {}

  List<HttpRoute> routes() {
    return List.of(HttpRoute.post("/api/v1/impact", ErrorFieldNames.renamed(this::assess)));
  }

  private WebResponse assess(WebRequest request) {
    request.allowQuery();
    List<@Nullable Change> changes =
        InputChecks.required("changes", request.json(Body.class).changes());
    InputChecks.requireCount("changes", changes, ImpactApi.CHANGES_MAX);
    var assess = AssessChangesRequest.newBuilder();
    for (Change change : changes) {
      assess.addChanges(parse(InputChecks.required("changes", change)));
    }
    return WebResponse.json(
        ImpactJson.of(
            request.call(() -> broker.impact().assess(request.context(), assess.build()))));
  }

  private static AssessedChange.Builder parse(Change given) {
    String action = InputChecks.required("action", given.action());
    String name = InputChecks.required("name", given.name());
    onlyFor("alter-topic", action, "configs", given.configs());
    onlyFor("alter-queue", action, "settings", given.settings());
    onlyFor("trim-topic", action, "before", given.before());
    onlyFor("create-queue", action, "topic", given.topic());
    onlyFor("delete-exchange", action, "virtualHost", given.virtualHost());
    var change = AssessedChange.newBuilder();
    return switch (action) {
      case "alter-topic" ->
          change.setAlterTopicConfigs(
              TopicChangeRoutes.configChanges(
                  name, InputChecks.required("configs", given.configs())));
      case "promote-mirror" -> change.setPromoteMirror(name);
      case "trim-topic" ->
          change.setTrimTopic(trim(InputChecks.required("before", given.before())).setName(name));
      case "delete-topic" -> change.setDeleteTopic(name);
      case "create-queue" ->
          change.setCreateQueue(
              CreateQueueRequest.newBuilder()
                  .setName(name)
                  .setTopic(Objects.requireNonNullElse(given.topic(), "")));
      case "alter-queue" ->
          change.setAlterQueue(InputChecks.required("settings", given.settings()).alter(name));
      case "purge-queue" -> change.setPurgeQueue(PurgeQueueRequest.newBuilder().setQueue(name));
      case "delete-queue" -> change.setDeleteQueue(name);
      case "delete-exchange" ->
          change.setDeleteExchange(
              DeleteExchangeRequest.newBuilder()
                  .setName(name)
                  .setVirtualHost(Objects.requireNonNullElse(given.virtualHost(), "")));
      case "delete-group" -> change.setDeleteGroup(name);
      default ->
          throw HttpProblem.invalid(
              "action",
              "action must be alter-topic, promote-mirror, trim-topic, delete-topic, create-queue, alter-queue, purge-queue, delete-queue, delete-exchange or delete-group");
    };
  }

  private static TrimTopicRequest.Builder trim(List<@Nullable Start> starts) {
    if (starts.isEmpty()) {
      throw HttpProblem.invalid("before", "before must list at least one partition");
    }
    var trim = TrimTopicRequest.newBuilder();
    for (Start each : starts) {
      Start start = InputChecks.required("before", each);
      trim.addPartitionsBuilder()
          .setPartition(InputChecks.required("partition", start.partition()))
          .getBeforeBuilder()
          .setOffset(InputChecks.atLeast("offset", 0, start.offset()));
    }
    return trim;
  }

  private static void onlyFor(
      String expected, String action, String field, @Nullable Object value) {
    if (value != null && !action.equals(expected)) {
      throw HttpProblem.invalid(field, field + " applies only to the action " + expected);
    }
  }
}
