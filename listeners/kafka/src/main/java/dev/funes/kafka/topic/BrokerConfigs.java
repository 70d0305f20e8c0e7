package dev.funes.kafka.topic;

import static dev.funes.kafka.topic.ReportedConfig.synonym;
import static java.util.Objects.requireNonNull;

import dev.funes.broker.Broker;
import dev.funes.broker.GroupRetention;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.TopicAutoCreation;
import dev.funes.broker.share.GroupConfig;
import dev.funes.cluster.ConfigRule;
import dev.funes.cluster.TopicConfig;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.api.MessageSizeDefault;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** The broker configs of Kafka that have a counterpart in Funes. Thread-safe. */
final class BrokerConfigs {
  private static final List<GroupConfig> GROUP_DEFAULTS =
      List.of(
          GroupConfig.CONSUMER_SESSION_TIMEOUT,
          GroupConfig.CONSUMER_HEARTBEAT_INTERVAL,
          GroupConfig.SHARE_SESSION_TIMEOUT,
          GroupConfig.SHARE_HEARTBEAT_INTERVAL,
          GroupConfig.LOCK_DURATION,
          GroupConfig.DELIVERY_LIMIT);

  private final Broker broker;
  private final TopicAutoCreation autoCreation;
  private final GroupRetention groupRetention;
  private final MessageSizeDefault sizeDefault;
  private final List<ListenerAddress> addresses;

  BrokerConfigs(ListenerContext node) {
    this.broker = node.broker();
    this.autoCreation = node.component(TopicAutoCreation.class);
    this.groupRetention = node.component(GroupRetention.class);
    this.sizeDefault = MessageSizeDefault.of(node);
    this.addresses = node.addresses(KafkaRequest.LISTENER);
  }

  List<ReportedConfig> describe(int id) {
    List<ReportedConfig> all = new ArrayList<>();
    all.add(fixed("broker.id", id, "The node id."));
    all.add(fixed("node.id", id, "The node id."));
    all.add(
        fixed(
            "advertised.listeners",
            advertisedListeners(),
            "The addresses that clients are told to connect to."));
    all.add(
        fixed(
            "auto.create.topics.enable",
            autoCreation.enabled(),
            "Whether a Metadata request can create a topic."));
    all.add(fixed("delete.topic.enable", true, "Topics can always be deleted."));
    all.add(fixed("num.partitions", autoCreation.partitions(), "The default partition count."));
    all.add(
        fixed(
            "transaction.max.timeout.ms",
            broker.limits().transactionTimeoutMillisMax(),
            "The longest transaction timeout that a producer may ask for."));
    all.add(
        fixed(
            "offsets.retention.minutes",
            Math.ceilDiv(groupRetention.millis(), TimeUnit.MINUTES.toMillis(1)),
            "How long an unused group and its offsets are kept."));
    all.add(
        fixed(
            "log.retention.hours",
            TimeUnit.MILLISECONDS.toHours(
                Long.parseLong(requireNonNull(TopicConfig.RETENTION_MS.defaultValue()))),
            "The default of retention.ms, in hours."));
    addReplication(all);
    addDefaults(all);
    return all;
  }

  /** The limit on a batch in a topic that sets none. */
  int defaultBatchBytes() {
    return Math.min(sizeDefault.bytes(), broker.limits().batchBytesMax());
  }

  private void addReplication(List<ReportedConfig> all) {
    int replicas = broker.view().placement().replicationFactor();
    for (String prefix :
        List.of(
            "default", "offsets.topic", "transaction.state.log", "share.coordinator.state.topic")) {
      all.add(
          fixed(prefix + ".replication.factor", replicas, "The replication factor of all data."));
    }
    for (String name :
        List.of(
            "min.insync.replicas",
            "transaction.state.log.min.isr",
            "share.coordinator.state.topic.min.isr")) {
      all.add(fixed(name, replicas / 2 + 1, "Every write needs a majority of the replicas."));
    }
  }

  private void addDefaults(List<ReportedConfig> all) {
    for (TopicConfig config : TopicConfig.values()) {
      String name = config.brokerKey();
      String value = ReportedConfig.defaultOf(config, Map.of(), defaultBatchBytes());
      if (name != null && value != null) {
        all.add(
            new ReportedConfig(
                name,
                config.type(),
                config.description(),
                List.of(synonym(name, value, ConfigSource.DEFAULT_CONFIG))));
      }
    }
    for (GroupConfig config : GROUP_DEFAULTS) {
      String name = "group." + config.key();
      all.add(
          new ReportedConfig(
              name,
              config.type(),
              config.description(),
              List.of(synonym(name, config.defaultValue(), ConfigSource.DEFAULT_CONFIG))));
    }
  }

  /** A port serves several security protocols, so each has the name of its listener. */
  private String advertisedListeners() {
    return addresses.stream()
        .map(each ->
            each.listener().toUpperCase(Locale.ROOT).replace('.', '_') + "://" + each.advertised())
        .collect(Collectors.joining(","));
  }

  private static ReportedConfig fixed(String name, Object value, String description) {
    ConfigRule.Type type =
        switch (value) {
          case Boolean _ -> ConfigRule.Type.BOOLEAN;
          case String _ -> ConfigRule.Type.LIST;
          default -> ConfigRule.Type.INT;
        };
    return new ReportedConfig(
        name,
        type,
        description,
        List.of(synonym(name, value.toString(), ConfigSource.STATIC_BROKER_CONFIG)));
  }
}
