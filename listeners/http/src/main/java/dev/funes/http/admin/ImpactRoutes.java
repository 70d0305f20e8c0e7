package dev.funes.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.funes.broker.Broker;
import dev.funes.broker.ImpactApi;
import dev.funes.broker.policy.RabbitPolicies;
import dev.funes.gateway.JsonFields;
import dev.funes.http.admin.TrimRoutes.Start;
import dev.funes.http.web.ErrorFieldNames;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.InputChecks;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.AssessChangesRequest;
import dev.funes.proto.v1.AssessedChange;
import dev.funes.proto.v1.ChangePoliciesRequest;
import dev.funes.proto.v1.CreateQueueRequest;
import dev.funes.proto.v1.DeleteExchangeRequest;
import dev.funes.proto.v1.Policy;
import dev.funes.proto.v1.PurgeQueueRequest;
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
      @Nullable String virtualHost,
      @Nullable Boolean operator,
      @Nullable Map<String, JsonNode> policy) {}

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
    onlyFor("set-policy", action, "policy", given.policy());
    onlyFor(List.of("set-policy", "delete-policy"), action, "operator", given.operator());
    onlyFor(
        List.of("delete-exchange", "set-policy", "delete-policy"),
        action,
        "virtualHost",
        given.virtualHost());
    var change = AssessedChange.newBuilder();
    return switch (action) {
      case "alter-topic" ->
          change.setAlterTopicConfigs(
              TopicChangeRoutes.configChanges(
                  name, InputChecks.required("configs", given.configs())));
      case "promote-mirror" -> change.setPromoteMirror(name);
      case "trim-topic" ->
          change.setTrimTopic(
              TrimRoutes.before(InputChecks.required("before", given.before())).setName(name));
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
      case "set-policy", "delete-policy" ->
          change.setChangePolicies(policyChange(action, name, given));
      default ->
          throw HttpProblem.invalid(
              "action",
              "action must be alter-topic, promote-mirror, trim-topic, delete-topic, create-queue, alter-queue, purge-queue, delete-queue, delete-exchange, delete-group, set-policy or delete-policy");
    };
  }

  private static ChangePoliciesRequest.Builder policyChange(
      String action, String name, Change given) {
    String host = Objects.requireNonNullElse(given.virtualHost(), "/");
    boolean isOperator = Objects.requireNonNullElse(given.operator(), false);
    var change = ChangePoliciesRequest.newBuilder();
    return action.equals("set-policy")
        ? change.addSet(RabbitPolicies.read(host, name, isOperator, policyFields(given)))
        : change.addDelete(
            Policy.newBuilder().setVirtualHost(host).setName(name).setOperator(isOperator));
  }

  private static Map<String, Object> policyFields(Change given) {
    Map<String, JsonNode> fields = InputChecks.required("policy", given.policy());
    return new JsonFields(JsonNodeFactory.instance.objectNode().setAll(fields), "policy").values();
  }

  private static void onlyFor(
      String expected, String action, String field, @Nullable Object value) {
    onlyFor(List.of(expected), action, field, value);
  }

  private static void onlyFor(
      List<String> expected, String action, String field, @Nullable Object value) {
    if (value != null && !expected.contains(action)) {
      throw HttpProblem.invalid(
          field, field + " applies only to the action " + String.join(" or ", expected));
    }
  }
}
