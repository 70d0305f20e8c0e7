package dev.funes.broker.topic;

import static dev.funes.cluster.TopicConfig.CLEANUP_POLICY;
import static dev.funes.cluster.TopicConfig.DELETE_RETENTION_MS;
import static dev.funes.cluster.TopicConfig.MAX_COMPACTION_LAG_MS;
import static dev.funes.cluster.TopicConfig.MIN_CLEANABLE_DIRTY_RATIO;
import static dev.funes.cluster.TopicConfig.MIN_COMPACTION_LAG_MS;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.CleanupPolicy;
import dev.funes.proto.v1.CleanupSettings;
import java.util.HashMap;
import java.util.Map;

/** Converts between {@link CleanupSettings} and the topic configs that store them. */
final class CleanupMapping {
  private static final long NO_LIMIT = -1;

  private CleanupMapping() {}

  /** The fields that are present, as configs. Throws BrokerException. */
  static Map<String, String> toConfigs(CleanupSettings given) {
    Map<String, String> configs = new HashMap<>();
    if (given.hasPolicy()) {
      configs.put(CLEANUP_POLICY.key(), policy(given));
    }
    if (given.hasTombstoneRetentionMillis()) {
      long millis = given.getTombstoneRetentionMillis();
      require(millis >= 0, "tombstone_retention_millis", "at least 0", millis);
      configs.put(DELETE_RETENTION_MS.key(), Long.toString(millis));
    }
    if (given.hasMinCompactionLagMillis()) {
      long millis = given.getMinCompactionLagMillis();
      require(millis >= 0, "min_compaction_lag_millis", "at least 0", millis);
      configs.put(MIN_COMPACTION_LAG_MS.key(), Long.toString(millis));
    }
    if (given.hasMaxCompactionLagMillis()) {
      long millis = given.getMaxCompactionLagMillis();
      require(
          millis >= 1 || millis == NO_LIMIT,
          "max_compaction_lag_millis",
          "at least 1, or -1 for no limit",
          millis);
      configs.put(
          MAX_COMPACTION_LAG_MS.key(), Long.toString(millis == NO_LIMIT ? Long.MAX_VALUE : millis));
    }
    if (given.hasMinDirtyRatio()) {
      double ratio = given.getMinDirtyRatio();
      require(ratio >= 0 && ratio <= 1, "min_dirty_ratio", "from 0 to 1", ratio);
      configs.put(MIN_CLEANABLE_DIRTY_RATIO.key(), Double.toString(ratio));
    }
    return configs;
  }

  static CleanupSettings toProto(Topic topic) {
    long maxLag = topic.maxCompactionLagMillis();
    return CleanupSettings.newBuilder()
        .setPolicy(policy(topic))
        .setTombstoneRetentionMillis(topic.deleteRetentionMillis())
        .setMinCompactionLagMillis(topic.minCompactionLagMillis())
        .setMaxCompactionLagMillis(maxLag == Long.MAX_VALUE ? NO_LIMIT : maxLag)
        .setMinDirtyRatio(topic.minCleanableDirtyRatio())
        .build();
  }

  private static String policy(CleanupSettings given) {
    return switch (given.getPolicy()) {
      case CLEANUP_POLICY_DELETE -> "delete";
      case CLEANUP_POLICY_COMPACT -> "compact";
      case CLEANUP_POLICY_COMPACT_AND_DELETE -> "compact,delete";
      case CLEANUP_POLICY_NONE -> "";
      case CLEANUP_POLICY_UNSPECIFIED, UNRECOGNIZED ->
          throw invalid(
              "policy", "DELETE, COMPACT, COMPACT_AND_DELETE or NONE", given.getPolicyValue());
    };
  }

  private static CleanupPolicy policy(Topic topic) {
    if (topic.isCompacted()) {
      return topic.hasRetention()
          ? CleanupPolicy.CLEANUP_POLICY_COMPACT_AND_DELETE
          : CleanupPolicy.CLEANUP_POLICY_COMPACT;
    }
    return topic.hasRetention()
        ? CleanupPolicy.CLEANUP_POLICY_DELETE
        : CleanupPolicy.CLEANUP_POLICY_NONE;
  }

  private static void require(boolean isValid, String field, String expected, Number value) {
    if (!isValid) {
      throw invalid(field, expected, value);
    }
  }

  private static BrokerException invalid(String field, String expected, Number value) {
    return new BrokerException(
        BrokerErrors.invalid(
            "cleanup." + field, "cleanup.%s must be %s, was %s".formatted(field, expected, value)));
  }
}
