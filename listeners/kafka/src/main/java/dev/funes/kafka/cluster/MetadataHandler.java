package dev.funes.kafka.cluster;

import dev.funes.broker.Broker;
import dev.funes.broker.RequestContext;
import dev.funes.broker.TopicAutoCreation;
import dev.funes.broker.Topology;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.TopicName;
import dev.funes.kafka.api.AuthorizedOperations;
import dev.funes.kafka.api.KafkaErrors;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.proto.v1.CreateTopicRequest;
import dev.funes.security.Operation;
import dev.funes.security.ResourceType;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Handles Metadata, and creates missing topics if the client and the configuration allow it. */
final class MetadataHandler {
  /** Further topics get a retriable error, and are created when the client asks again. */
  private static final int CREATIONS_PER_REQUEST_MAX = 100;

  /** Kafka's own topics. Tools ask for them, and empty ones would mislead their users. */
  private static final Set<String> NEVER_CREATED =
      Set.of("__consumer_offsets", "__transaction_state", "__share_group_state");

  private final Broker broker;
  private final TopicAutoCreation autoCreation;

  MetadataHandler(Broker broker, TopicAutoCreation autoCreation) {
    this.broker = broker;
    this.autoCreation = autoCreation;
  }

  CompletableFuture<MetadataResponseData> handle(KafkaRequest request, MetadataRequestData data) {
    boolean all = data.topics() == null || (request.version() == 0 && data.topics().isEmpty());
    Set<String> names = new LinkedHashSet<>();
    Map<Uuid, MetadataRequestTopic> ids = new LinkedHashMap<>();
    for (MetadataRequestTopic topic : all ? List.<MetadataRequestTopic>of() : data.topics()) {
      if (topic.name() != null && topic.topicId().equals(Uuid.ZERO_UUID)) {
        names.add(topic.name());
      } else if (request.version() >= 12) {
        ids.put(topic.topicId(), topic);
      } else {
        throw new InvalidRequestException("topic ids require Metadata version 12 or later");
      }
    }
    RequestContext context = request.context();
    Map<String, Errors> missing = new ConcurrentHashMap<>();
    boolean mayLackTopics = all && broker.topology().isCatchingUp();
    CompletableFuture<Topology> first =
        !all && data.topics().isEmpty()
            ? broker.topology().describe(context)
            : describable(context, names, missing)
                .thenCompose(allowed -> broker.topology().describeTopics(context, allowed));
    AtomicBoolean disconnect = new AtomicBoolean();
    request.afterResponse(() -> {
      if (disconnect.get()) {
        request.disconnect();
      }
    });
    return first.thenCompose(topology -> {
      CompletableFuture<Topology> last =
          data.allowAutoTopicCreation() && autoCreation.enabled()
              ? createMissing(context, topology, names, missing)
              : CompletableFuture.completedFuture(topology);
      return last.thenApply(latest -> {
        MetadataResponse response =
            new MetadataResponse(
                new BrokerMapping(latest, request.listener()),
                data,
                new AuthorizedOperations(broker.authorizer(), context));
        if (mayLackTopics && !latest.isViewCurrent()) {
          // Clients take the list as complete, and only version 13 has a field for an
          // error.
          request.disconnect();
        } else if (all) {
          latest.view().topics().forEach(response::add);
        }
        names.forEach(name -> response.add(name, missing.get(name)));
        ids.forEach((id, topic) -> response.add(id, topic.name()));
        disconnect.set(isCutOff(latest));
        return response.data();
      });
    });
  }

  /**
   * Whether the client should ask another node. Clients prefer an open connection for metadata, so
   * only closing it makes them do that.
   */
  private static boolean isCutOff(Topology topology) {
    return topology.isInMinority()
        && topology.raftGroups().values().stream().allMatch(group -> group.leader() == null);
  }

  /** Returns the names that the client may describe, and puts errors for the others. */
  private CompletableFuture<List<String>> describable(
      RequestContext context, Set<String> names, Map<String, Errors> errors) {
    return broker
        .authorizer()
        .denied(context, Operation.DESCRIBE, ResourceType.TOPIC, names)
        .handle((denied, failure) -> {
          if (failure == null) {
            denied.forEach(name -> errors.put(name, Errors.TOPIC_AUTHORIZATION_FAILED));
          } else { // Applies only to the topics that the topology omits.
            names.forEach(name -> errors.put(name, Errors.LEADER_NOT_AVAILABLE));
          }
          return names.stream().filter(name -> !errors.containsKey(name)).toList();
        });
  }

  /** Puts into {@code errors} what to report for each topic if it is still missing afterwards. */
  private CompletableFuture<Topology> createMissing(
      RequestContext context, Topology topology, Set<String> names, Map<String, Errors> errors) {
    List<String> missing =
        names.stream()
            .filter(name ->
                topology.view().topic(name) == null
                    && !errors.containsKey(name)
                    && TopicName.problem(name) == null
                    && !NEVER_CREATED.contains(name))
            .toList();
    if (missing.isEmpty() || !topology.isViewCurrent()) {
      return CompletableFuture.completedFuture(topology);
    }
    missing.forEach(name -> errors.put(name, Errors.LEADER_NOT_AVAILABLE));
    // Any node accepts topic changes, so it must be able to forward them.
    RequestContext forwardable = RequestContext.ofClient(context.principal(), context.connection());
    return CompletableFuture.allOf(
            missing.stream()
                .limit(CREATIONS_PER_REQUEST_MAX)
                .map(name -> create(forwardable, name, errors))
                .toArray(CompletableFuture<?>[]::new))
        .thenCompose(_ -> broker.topology().describeTopics(context, missing));
  }

  private CompletableFuture<?> create(
      RequestContext context, String name, Map<String, Errors> errors) {
    CreateTopicRequest request =
        CreateTopicRequest.newBuilder()
            .setName(name)
            .setPartitionCount(ResourceNames.usesOnePartition(name) ? 1 : autoCreation.partitions())
            .build();
    return broker
        .topics()
        .create(context, request)
        .handle((_, failure) -> {
          Errors error =
              failure == null ? Errors.NONE : Errors.forException(KafkaErrors.exception(failure));
          if (error == Errors.POLICY_VIOLATION || error == Errors.TOPIC_AUTHORIZATION_FAILED) {
            errors.put(name, error);
          }
          return name;
        });
  }
}
