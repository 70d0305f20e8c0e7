package dev.funes.server.definitions;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.broker.host.VirtualHosts;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.VirtualHost;
import dev.funes.server.config.ConfigSection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
  static @Nullable BrokerError obstacle(ClusterAccess cluster) {
    return cluster.isAdministrator()
        ? null
        : BrokerErrors.of(ErrorCode.PERMISSION_DENIED, "it needs ALTER on the cluster");
  }

  void read(ConfigSection file, String defaultHost) {
    if (!file.has("vhosts") && plan.isReviewed()) {
      readSettings(file, defaultHost);
    }
    RabbitFormat.entries(file, "vhosts")
        .forEach(entry -> plan.at(entry, () -> add(entry, entry.text("name"))));
  }

  /** The export of one virtual host has its settings at the top. */
  void readSettings(ConfigSection file, String host) {
    plan.at(
        file,
        () -> {
          if (file.has("metadata") || file.has("default_queue_type")) {
            add(file, host);
          } else if (file.has("limits")) {
            requireNoLimits(host, FileValues.typed(file.mapping()).get("limits"));
          }
        });
  }

  void requireNoLimits(String host, @Nullable Object limits) {
    if (limits != null) {
      var _ = cluster.rules().host(host, Map.of("limits", limits));
    }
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
    requireNoLimits(name, settings.remove("limits"));
    if (convert(entry, name, settings) == null) {
      settings.remove("tracing");
    }
    VirtualHost host = convert(entry, name, settings);
    if (host == null || listed.put(name, host) != null) {
      return;
    }
    VirtualHost current = VirtualHosts.get(cluster.catalog(), name);
    boolean exists =
        VirtualHosts.isStored(cluster.catalog(), name)
            || name.equals(ResourceNames.DEFAULT_VIRTUAL_HOST);
    BrokerError obstacle = obstacle(cluster);
    if (obstacle != null && !host.equals(current)) {
      String shown = "a setting of vhost " + name;
      if (host.getQuorumByDefault()
          || host.getProtectedFromDeletion()
          || VirtualHosts.isStored(cluster.catalog(), name)) {
        plan.skip(entry, shown, obstacle);
      } else {
        plan.note(Plan.leftOut(entry, shown, obstacle.message()));
      }
    } else if (obstacle == null && !(exists && host.equals(current))) {
      plan.change(
          exists ? "alter" : "create",
          "vhost",
          name,
          host.getQuorumByDefault() ? List.of("default queue type: quorum") : List.of());
      plan.step(
          Plan.Phase.VIRTUAL_HOSTS,
          () -> VirtualHosts.put(cluster.broker(), cluster.context(), host));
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
