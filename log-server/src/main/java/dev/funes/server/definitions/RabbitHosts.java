package dev.funes.server.definitions;

import dev.funes.broker.BrokerException;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.broker.host.VirtualHosts;
import dev.funes.cluster.FeatureLevel;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.VirtualHost;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import dev.funes.server.config.ConfigSection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Plans the virtual hosts of RabbitMQ's definitions, and notes the settings that it leaves out. */
final class RabbitHosts {
  private static final String TYPE = "x-queue-type";

  private final ClusterAccess cluster;
  private final Plan plan;
  private final Map<String, VirtualHost> listed = new HashMap<>();

  RabbitHosts(ClusterAccess cluster, Plan plan) {
    this.cluster = cluster;
    this.plan = plan;
  }

  /** Returns why the principal cannot store users and virtual hosts, or null if it can. */
  static @Nullable String obstacle(ClusterAccess cluster) {
    if (cluster.view().featureLevel() < FeatureLevel.RABBIT_ACCOUNTS) {
      return "it requires feature level " + FeatureLevel.RABBIT_ACCOUNTS;
    }
    return cluster.allows(Operation.ALTER, Resource.CLUSTER)
        ? null
        : "it needs ALTER on the cluster";
  }

  /** The export of one virtual host has its settings at the top. */
  void read(ConfigSection file, String onlyHost) {
    if (!file.has("vhosts")
        && Stream.of("metadata", "default_queue_type", "limits").anyMatch(file::has)) {
      add(file, onlyHost);
    }
    FileValues.entries(file, "vhosts").forEach(entry -> add(entry, entry.text("name")));
  }

  /** Gives a queue without a type the one that it has, or else the default of its virtual host. */
  Map<String, ?> withQueueType(String host, String name, Map<String, ?> queue) {
    Map<?, ?> given = queue.get("arguments") instanceof Map<?, ?> map ? map : Map.of();
    Queue existing = cluster.broker().queueLookup().byName(ResourceNames.queue(host, name));
    boolean isQuorum =
        existing != null
            ? "quorum".equals(cluster.rules().comparedArguments(existing).get(TYPE))
            : listed
                    .getOrDefault(host, VirtualHosts.get(cluster.catalog(), host))
                    .getQuorumByDefault()
                && String.valueOf(queue.get("durable")).equals("true")
                && !String.valueOf(queue.get("auto_delete")).equals("true");
    if (!isQuorum || (given.get(TYPE) != null && !"undefined".equals(given.get(TYPE)))) {
      return queue;
    }
    Map<Object, @Nullable Object> arguments = new LinkedHashMap<>(given);
    arguments.put(TYPE, "quorum");
    Map<String, @Nullable Object> typed = new LinkedHashMap<>(queue);
    typed.put("arguments", arguments);
    return typed;
  }

  private void add(ConfigSection entry, String name) {
    Map<String, @Nullable Object> settings = FileValues.typed(entry.mapping());
    if (convert(entry, name, settings) == null) {
      settings.keySet().removeAll(Set.of("limits", "tracing"));
    }
    VirtualHost host = convert(entry, name, settings);
    if (host == null || listed.put(name, host) != null) {
      return;
    }
    VirtualHost current = VirtualHosts.get(cluster.catalog(), name);
    boolean exists =
        VirtualHosts.isStored(cluster.catalog(), name)
            || name.equals(ResourceNames.DEFAULT_VIRTUAL_HOST);
    String obstacle = obstacle(cluster);
    if (obstacle != null && !host.equals(current)) {
      plan.skip(entry, "a setting of vhost " + name, obstacle);
    } else if (obstacle == null && !(exists && host.equals(current))) {
      plan.change(
          exists ? "alter" : "create",
          "vhost",
          name,
          host.getQuorumByDefault() ? List.of("default queue type: quorum") : List.of());
      plan.at(
          entry.mapping().line(),
          "vhost " + name,
          () ->
              plan.step(
                  Plan.Phase.VIRTUAL_HOSTS,
                  () -> VirtualHosts.put(cluster.broker(), cluster.context(), host)));
    }
  }

  private @Nullable VirtualHost convert(ConfigSection entry, String name, Map<String, ?> settings) {
    try {
      VirtualHost host = cluster.rules().host(name, settings);
      VirtualHosts.validate(host);
      return host;
    } catch (BrokerException e) {
      plan.skip(entry, "a setting of vhost " + name, e.error().message());
      return null;
    }
  }
}
