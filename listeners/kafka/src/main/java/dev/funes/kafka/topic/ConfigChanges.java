package dev.funes.kafka.topic;

import dev.funes.broker.PrintableText;
import dev.funes.broker.TopicApi;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.share.ShareAdmin;
import dev.funes.proto.v1.AlterTopicConfigsRequest;
import dev.funes.proto.v1.ConfigChange;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/** Handles AlterConfigs and IncrementalAlterConfigs. */
final class ConfigChanges {
  private static final int SHOWN_LENGTH_MAX = 60;

  private final TopicApi topics;
  private final ShareAdmin shares;

  ConfigChanges(TopicApi topics, ShareAdmin shares) {
    this.topics = topics;
    this.shares = shares;
  }

  CompletableFuture<AlterConfigsResponseData> replace(
      KafkaRequest request, AlterConfigsRequestData data) {
    BiFunction<
            AlterConfigsRequestData.AlterConfigsResource,
            ApiError,
            AlterConfigsResponseData.AlterConfigsResourceResponse>
        result =
            (resource, error) ->
                new AlterConfigsResponseData.AlterConfigsResourceResponse()
                    .setResourceType(resource.resourceType())
                    .setResourceName(resource.resourceName())
                    .setErrorCode(error.error().code())
                    .setErrorMessage(error.message());
    return TopicItemCalls.each(
            data.resources(),
            resource -> List.of(resource.resourceType(), resource.resourceName()),
            resource -> {
              var change =
                  start(resource.resourceType(), resource.resourceName(), data.validateOnly())
                      .setReplace(true);
              for (AlterableConfig config : resource.configs()) {
                change.addChanges(change(config.name(), OpType.SET.id(), config.value()));
              }
              return apply(request, resource.resourceType(), change.build())
                  .thenApply(_ -> result.apply(resource, ApiError.NONE));
            },
            result)
        .thenApply(results -> new AlterConfigsResponseData().setResponses(results));
  }

  CompletableFuture<IncrementalAlterConfigsResponseData> alter(
      KafkaRequest request, IncrementalAlterConfigsRequestData data) {
    BiFunction<
            IncrementalAlterConfigsRequestData.AlterConfigsResource,
            ApiError,
            IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse>
        result =
            (resource, error) ->
                new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                    .setResourceType(resource.resourceType())
                    .setResourceName(resource.resourceName())
                    .setErrorCode(error.error().code())
                    .setErrorMessage(error.message());
    return TopicItemCalls.each(
            data.resources(),
            resource -> List.of(resource.resourceType(), resource.resourceName()),
            resource -> {
              var change =
                  start(resource.resourceType(), resource.resourceName(), data.validateOnly());
              for (var config : resource.configs()) {
                change.addChanges(change(config.name(), config.configOperation(), config.value()));
              }
              return apply(request, resource.resourceType(), change.build())
                  .thenApply(_ -> result.apply(resource, ApiError.NONE));
            },
            result)
        .thenApply(results -> new IncrementalAlterConfigsResponseData().setResponses(results));
  }

  /** Kafka reports a null differently in a new topic and in a change. */
  static String requireValue(String name, @Nullable String value, Errors error) {
    if (value == null) {
      throw error.exception("a config must not be null: " + shown(name));
    }
    return value;
  }

  private static String shown(String name) {
    return PrintableText.of(name, SHOWN_LENGTH_MAX);
  }

  private CompletableFuture<?> apply(
      KafkaRequest request, byte type, AlterTopicConfigsRequest change) {
    Set<String> names = new HashSet<>();
    for (ConfigChange each : change.getChangesList()) {
      if (!names.add(each.getName())) {
        throw Errors.INVALID_REQUEST.exception(
            "a config is listed twice: " + shown(each.getName()));
      }
    }
    return type == ConfigResource.Type.GROUP.id()
        ? shares.alterConfigs(request.context(), change)
        : topics.alterConfigs(request.context(), change);
  }

  private static AlterTopicConfigsRequest.Builder start(byte type, String name, boolean dryRun) {
    if (type != ConfigResource.Type.TOPIC.id() && type != ConfigResource.Type.GROUP.id()) {
      throw Errors.INVALID_REQUEST.exception(
          "only topic and group configs can be changed; a node's settings come from its configuration file");
    }
    return AlterTopicConfigsRequest.newBuilder().setName(name).setDryRun(dryRun);
  }

  private static ConfigChange.Builder change(String name, byte operation, @Nullable String value) {
    ConfigChange.Builder change = ConfigChange.newBuilder().setName(name);
    return switch (OpType.forId(operation)) {
      case SET -> change.setSet(requireValue(name, value, Errors.INVALID_REQUEST));
      case APPEND -> change.setAppend(requireValue(name, value, Errors.INVALID_REQUEST));
      case SUBTRACT -> change.setSubtract(requireValue(name, value, Errors.INVALID_REQUEST));
      case DELETE -> change;
      case null -> throw Errors.INVALID_REQUEST.exception("unknown config operation " + operation);
    };
  }
}
