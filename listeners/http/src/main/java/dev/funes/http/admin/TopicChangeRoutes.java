package dev.funes.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.broker.Broker;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerException;
import dev.funes.broker.CleanupPolicyCheck;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.PrintableText;
import dev.funes.http.web.ErrorFieldNames;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.InputChecks;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.AddPartitionsRequest;
import dev.funes.proto.v1.AlterTopicConfigsRequest;
import dev.funes.proto.v1.ConfigChange;
import dev.funes.proto.v1.CreateTopicRequest;
import dev.funes.proto.v1.DeleteTopicRequest;
import dev.funes.proto.v1.Topic;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The routes that create, alter and delete topics. */
record TopicChangeRoutes(Broker broker) {
  record NewTopic(
      @Nullable String name,
      @Nullable Integer partitionCount,
      @Nullable Map<String, JsonNode> configs) {}

  record TopicChange(@Nullable Integer partitionCount, @Nullable Map<String, JsonNode> configs) {}

  List<HttpRoute> routes() {
    return List.of(
        HttpRoute.post(
            AdminRoutes.TOPICS, ErrorFieldNames.renamed(Map.of("topic", "name"), this::create)),
        HttpRoute.patch(
            AdminRoutes.TOPIC, ErrorFieldNames.renamed(TopicRoutes.PATH_FIELDS, this::alter)),
        HttpRoute.delete(
            AdminRoutes.TOPIC, ErrorFieldNames.renamed(TopicRoutes.PATH_FIELDS, this::delete)));
  }

  private WebResponse create(WebRequest request) {
    request.allowQuery();
    NewTopic body = request.json(NewTopic.class);
    CreateTopicRequest.Builder create =
        CreateTopicRequest.newBuilder().setName(InputChecks.required("name", body.name()));
    if (body.partitionCount() != null) {
      create.setPartitionCount(partitionCount(body.partitionCount()));
    }
    if (body.configs() != null) {
      body.configs().forEach((name, value) -> create.putConfigs(name, text(name, value)));
    }
    Topic topic =
        request.call(() -> broker.topics().create(request.context(), create.build())).getTopic();
    return WebResponse.json(201, new TopicReader(broker, request).changed(topic))
        .withHeader("Location", AdminRoutes.TOPICS + "/" + topic.getName());
  }

  private WebResponse alter(WebRequest request) {
    request.allowQuery("allowDataLoss");
    TopicChange body = request.json(TopicChange.class);
    TopicReader reader = new TopicReader(broker, request);
    String name = request.path("topic");
    Topic topic = null;
    int grownCount = 0;
    if (body.partitionCount() != null) {
      int count = partitionCount(body.partitionCount());
      topic = request.call(() -> reader.describe(name)).getTopic();
      if (count != topic.getPartitionCount()) {
        // The two changes are separate commands, so check the second before making the first.
        var _ = addPartitions(request, count, true);
        grownCount = count;
      }
    }
    Map<String, JsonNode> configs = body.configs() == null ? Map.of() : body.configs();
    if (!configs.isEmpty()) {
      topic = alterConfigs(request, configs);
    }
    if (grownCount > 0) {
      try {
        topic = addPartitions(request, grownCount, false);
      } catch (BrokerException e) {
        throw configs.isEmpty() ? e : afterConfigs(e.error());
      }
    }
    if (topic == null) {
      throw HttpProblem.invalid("body", "partitionCount or at least one of configs is required");
    }
    return WebResponse.json(reader.changed(topic));
  }

  /** Reports a failure to add partitions without implying that nothing has changed. */
  static HttpProblem afterConfigs(BrokerError error) {
    if (error.code() == ErrorCode.UNKNOWN_OUTCOME) {
      return HttpProblem.of(error);
    }
    String detail = "the configs were changed, but no partitions were added: " + error.message();
    return new HttpProblem(409, "PARTIALLY_WRITTEN", detail, "partitionCount", 0);
  }

  private Topic alterConfigs(WebRequest request, Map<String, JsonNode> configs) {
    AlterTopicConfigsRequest alter =
        configChanges(request.path("topic"), configs).toBuilder()
            .setAllowDataLoss(request.queryFlag("allowDataLoss"))
            .build();
    return request
        .call(() -> new CleanupPolicyCheck(broker).alterConfigs(request.context(), alter))
        .getTopic();
  }

  static AlterTopicConfigsRequest configChanges(String topic, Map<String, JsonNode> configs) {
    var alter = AlterTopicConfigsRequest.newBuilder().setName(topic);
    configs.forEach((name, value) -> {
      ConfigChange.Builder change = alter.addChangesBuilder().setName(name);
      if (!value.isNull()) {
        change.setSet(text(name, value));
      }
    });
    return alter.build();
  }

  private Topic addPartitions(WebRequest request, int count, boolean dryRun) {
    AddPartitionsRequest add =
        AddPartitionsRequest.newBuilder()
            .setName(request.path("topic"))
            .setPartitionCount(count)
            .setDryRun(dryRun)
            .build();
    return request.call(() -> broker.topics().addPartitions(request.context(), add)).getTopic();
  }

  private WebResponse delete(WebRequest request) {
    request.allowQuery("id", "force");
    InputChecks.requireNoBody(request);
    DeleteTopicRequest delete =
        DeleteTopicRequest.newBuilder()
            .setName(request.path("topic"))
            .setTopicId(request.queryLong("id", 1, Long.MAX_VALUE, 0))
            .setForce(request.queryFlag("force"))
            .build();
    request.call(() -> broker.topics().delete(request.context(), delete));
    return WebResponse.noContent();
  }

  private static int partitionCount(int count) {
    return (int) InputChecks.atLeast("partitionCount", 1, (long) count);
  }

  private static String text(String name, JsonNode value) {
    if (value.isNull() || value.isContainerNode()) {
      throw HttpProblem.invalid(
          "configs",
          "the value of %s must be a string, a number or a boolean"
              .formatted(PrintableText.of(name, 100)));
    }
    return value.asText();
  }
}
