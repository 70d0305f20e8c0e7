package dev.funes.kafka.topic;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerException;
import dev.funes.broker.Topology;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicName;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.share.ShareAdmin;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/** Handles DescribeConfigs. */
final class ConfigDescriptions {
  private final Broker broker;
  private final BrokerConfigs brokerConfigs;
  private final ShareAdmin shares;

  ConfigDescriptions(Broker broker, BrokerConfigs brokerConfigs, ShareAdmin shares) {
    this.broker = broker;
    this.brokerConfigs = brokerConfigs;
    this.shares = shares;
  }

  CompletableFuture<DescribeConfigsResponseData> describe(
      KafkaRequest request, DescribeConfigsRequestData data) {
    List<String> topics =
        data.resources().stream()
            .filter(ConfigDescriptions::isTopic)
            .map(DescribeConfigsResource::resourceName)
            .toList();
    CompletableFuture<Topology> topology =
        broker.topology().describeTopics(request.context(), topics);
    return TopicItemCalls.each(
            data.resources().stream().distinct().toList(),
            resource -> resource,
            resource ->
                configs(request, resource, topology)
                    .thenApply(
                        configs -> result(resource).setConfigs(entries(configs, resource, data))),
            (resource, error) ->
                result(resource)
                    .setErrorCode(error.error().code())
                    .setErrorMessage(error.message()))
        .thenApply(results -> new DescribeConfigsResponseData().setResults(results));
  }

  private CompletableFuture<List<ReportedConfig>> configs(
      KafkaRequest request,
      DescribeConfigsResource resource,
      CompletableFuture<Topology> topology) {
    if (isGroup(resource)) {
      return shares
          .configs(request.context(), resource.resourceName())
          .thenApply(ReportedConfig::ofGroup);
    }
    Resource target =
        isTopic(resource) ? Resource.topic(resource.resourceName()) : Resource.CLUSTER;
    return broker
        .authorizer()
        .require(request.context(), Operation.DESCRIBE_CONFIGS, target)
        .thenCompose(_ -> topology)
        .thenApply(known -> configs(known, resource));
  }

  private List<ReportedConfig> configs(Topology topology, DescribeConfigsResource resource) {
    String name = resource.resourceName();
    if (isTopic(resource)) {
      return ReportedConfig.ofTopic(
          topic(topology, name).explicitConfigs(), brokerConfigs.defaultBatchBytes());
    }
    if (resource.resourceType() != ConfigResource.Type.BROKER.id()) {
      throw Errors.INVALID_REQUEST.exception("only topics, groups and brokers have configs");
    }
    int self = topology.self().value();
    if (name.isEmpty()) {
      return List.of(); // the dynamic defaults of all brokers
    }
    if (!name.equals(Integer.toString(self))) {
      throw Errors.INVALID_REQUEST.exception("node " + self + " describes only its own configs");
    }
    return brokerConfigs.describe(self);
  }

  private Topic topic(Topology topology, String name) {
    String problem = TopicName.problem(name);
    if (problem != null) {
      throw Errors.INVALID_TOPIC_EXCEPTION.exception(problem);
    }
    // The topology omits a topic without DESCRIBE, which DESCRIBE_CONFIGS does not imply.
    Topic topic = broker.view().topic(name);
    if (topic != null) {
      return topic;
    }
    throw topology.isViewCurrent()
        ? new BrokerException(dev.funes.broker.BrokerErrors.unknownTopic(name))
        : Errors.LEADER_NOT_AVAILABLE.exception("the cluster metadata cannot be read right now");
  }

  private static List<DescribeConfigsResourceResult> entries(
      List<ReportedConfig> configs,
      DescribeConfigsResource resource,
      DescribeConfigsRequestData data) {
    List<String> keys = resource.configurationKeys();
    return configs.stream()
        .filter(config -> keys == null || keys.isEmpty() || keys.contains(config.name()))
        .map(config ->
            new DescribeConfigsResourceResult()
                .setName(config.name())
                .setValue(config.value())
                .setReadOnly(!isTopic(resource) && !isGroup(resource))
                .setConfigSource(config.source())
                .setConfigType(ConfigType.valueOf(config.type().name()).id())
                .setSynonyms(data.includeSynonyms() ? config.synonyms() : List.of())
                .setDocumentation(data.includeDocumentation() ? config.description() : null))
        .toList();
  }

  private static DescribeConfigsResult result(DescribeConfigsResource resource) {
    return new DescribeConfigsResult()
        .setResourceType(resource.resourceType())
        .setResourceName(resource.resourceName());
  }

  private static boolean isGroup(DescribeConfigsResource resource) {
    return resource.resourceType() == ConfigResource.Type.GROUP.id();
  }

  private static boolean isTopic(DescribeConfigsResource resource) {
    return resource.resourceType() == ConfigResource.Type.TOPIC.id();
  }
}
