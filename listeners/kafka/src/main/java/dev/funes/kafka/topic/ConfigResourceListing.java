package dev.funes.kafka.topic;

import dev.funes.broker.Broker;
import dev.funes.broker.RequestContext;
import dev.funes.broker.Topology;
import dev.funes.cluster.Topic;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.share.ShareAdmin;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Handles ListConfigResources. It lists the resources whose configs the principal may describe. */
final class ConfigResourceListing {
  private static final List<ConfigResource.Type> TYPES =
      List.of(
          ConfigResource.Type.GROUP,
          ConfigResource.Type.CLIENT_METRICS,
          ConfigResource.Type.BROKER_LOGGER,
          ConfigResource.Type.BROKER,
          ConfigResource.Type.TOPIC);

  private final Broker broker;
  private final ShareAdmin shares;

  ConfigResourceListing(Broker broker, ShareAdmin shares) {
    this.broker = broker;
    this.shares = shares;
  }

  CompletableFuture<ListConfigResourcesResponseData> list(
      KafkaRequest request, ListConfigResourcesRequestData data) {
    var response = new ListConfigResourcesResponseData();
    Set<ConfigResource.Type> asked =
        data.resourceTypes().stream().map(ConfigResource.Type::forId).collect(Collectors.toSet());
    if (!TYPES.containsAll(asked)) {
      return CompletableFuture.completedFuture(
          response.setErrorCode(Errors.UNSUPPORTED_VERSION.code()));
    }
    if (request.version() == 0) { // It asks only for client metrics.
      return CompletableFuture.completedFuture(response);
    }
    RequestContext context = request.context();
    return broker
        .authorizer()
        .ready(context)
        .thenCompose(_ -> broker.catalog().sync())
        .thenCompose(_ -> broker.topology().describe(context))
        .thenApply(topology -> {
          List<ListConfigResourcesResponseData.ConfigResource> all = new ArrayList<>();
          for (ConfigResource.Type type : asked.isEmpty() ? TYPES : asked) {
            names(request, topology, type)
                .map(name ->
                    new ListConfigResourcesResponseData.ConfigResource()
                        .setResourceType(type.id())
                        .setResourceName(name))
                .forEach(all::add);
          }
          return response.setConfigResources(all);
        });
  }

  private Stream<String> names(KafkaRequest request, Topology topology, ConfigResource.Type type) {
    RequestContext context = request.context();
    return switch (type) {
      case TOPIC ->
          broker.view().topics().stream()
              .map(Topic::name)
              .filter(name -> allows(context, Resource.topic(name)));
      case GROUP ->
          shares.configuredIds().stream().filter(id -> allows(context, Resource.group(id)));
      case BROKER ->
          topology.reachable().keySet().stream()
              .filter(node -> topology.address(node, request.listener()) != null)
              .filter(_ -> allows(context, Resource.CLUSTER))
              .map(node -> Integer.toString(node.value()));
      default -> Stream.of();
    };
  }

  private boolean allows(RequestContext context, Resource resource) {
    return broker.authorizer().allows(context, Operation.DESCRIBE_CONFIGS, resource);
  }
}
