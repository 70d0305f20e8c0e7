package dev.funes.broker.topic;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.ConfigRule;
import dev.funes.cluster.LocalRetention;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicConfig;
import dev.funes.log.LogSettings;
import dev.funes.replication.node.Replica;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts and checks the two configs of tiered storage. Throws BrokerException. */
final class TierMapping {
  private static final String MILLIS = TopicConfig.LOCAL_RETENTION_MS.key();
  private static final String BYTES = TopicConfig.LOCAL_RETENTION_BYTES.key();
  private static final String POLICY = TopicConfig.CLEANUP_POLICY.key();

  private TierMapping() {}

  /** The fields that are present, as configs. */
  static Map<String, String> toConfigs(dev.funes.proto.v1.LocalRetention given) {
    Map<String, String> configs = new HashMap<>();
    if (given.hasMillis()) {
      configs.put(MILLIS, limit("millis", given.getMillis()));
    }
    if (given.hasBytes()) {
      configs.put(BYTES, limit("bytes", given.getBytes()));
    }
    return configs;
  }

  static dev.funes.proto.v1.LocalRetention toProto(Topic topic) {
    LocalRetention local = topic.localRetention();
    return dev.funes.proto.v1.LocalRetention.newBuilder()
        .setMillis(local.millis())
        .setBytes(local.bytes())
        .build();
  }

  static boolean setsLimit(dev.funes.proto.v1.LocalRetention given) {
    return LocalRetention.of(toConfigs(given)).isOn();
  }

  static void requireStore(Replica replica) {
    if (replica.tieredStorage() == null) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "local_retention",
              "local retention requires an object store, but the configuration of node %s has no object-store"
                  .formatted(replica.self())));
    }
  }

  /**
   * Rejects a change that would combine compaction with tiered storage. Without an object store the
   * configs have no effect, and are accepted because Kafka's tools copy them.
   *
   * @param topic null if it is being created
   */
  static void requireNoCompaction(
      Replica replica, @Nullable Topic topic, ConfigRequests.Changes changes) {
    if (replica.tieredStorage() == null
        || Stream.of(MILLIS, BYTES, POLICY).noneMatch(changes.set()::containsKey)) {
      return;
    }
    Map<String, String> after = new HashMap<>(topic == null ? Map.of() : topic.configs());
    changes.remove().forEach(after::remove);
    after.putAll(changes.set());
    if (!ConfigRule.items(after.getOrDefault(POLICY, "")).contains("compact")) {
      return;
    }
    if (LocalRetention.of(after).isOn()) {
      throw invalid(
          "a compacted topic cannot have a local retention (%s, %s)".formatted(MILLIS, BYTES));
    }
    if (topic != null
        && !topic.isCompacted()
        && topic
            .partitions()
            .map(replica::log)
            .anyMatch(log -> log != null && !log.tier().isEmpty())) {
      throw invalid(
          "topic %s cannot be compacted while it has segments in the object store"
              .formatted(topic.name()));
    }
  }

  private static String limit(String field, long value) {
    if (value < LogSettings.UNLIMITED) {
      String name = "local_retention." + field;
      throw new BrokerException(
          BrokerErrors.invalid(
              name, name + " must be at least 0, or -1 for no limit, was " + value));
    }
    return Long.toString(value);
  }

  private static BrokerException invalid(String message) {
    return new BrokerException(BrokerErrors.invalid("configs", message));
  }
}
