package dev.funes.kafka.topic;

import dev.funes.broker.share.GroupConfig;
import dev.funes.cluster.ConfigRule;
import dev.funes.cluster.TopicConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.jspecify.annotations.Nullable;

/**
 * A config as clients see it.
 *
 * @param synonyms the values that could apply, starting with the one that does
 */
record ReportedConfig(
    String name, ConfigRule.Type type, String description, List<DescribeConfigsSynonym> synonyms) {
  static List<ReportedConfig> ofTopic(Map<String, String> explicit, int batchBytes) {
    List<ReportedConfig> all = new ArrayList<>();
    for (TopicConfig config : TopicConfig.values()) {
      List<DescribeConfigsSynonym> values = new ArrayList<>();
      String value = explicit.get(config.key());
      if (value != null) {
        values.add(synonym(config.key(), value, ConfigSource.TOPIC_CONFIG));
      }
      // Tools would copy a default to Kafka, which does not know these configs.
      String fallback = config.isOwnSetting() ? null : defaultOf(config, explicit, batchBytes);
      if (fallback != null) {
        String name = Objects.requireNonNullElse(config.brokerKey(), config.key());
        values.add(synonym(name, fallback, ConfigSource.DEFAULT_CONFIG));
      }
      if (!values.isEmpty()) {
        all.add(new ReportedConfig(config.key(), config.type(), config.description(), values));
      }
    }
    return all;
  }

  static List<ReportedConfig> ofGroup(Map<String, String> explicit) {
    List<ReportedConfig> all = new ArrayList<>();
    for (GroupConfig config : GroupConfig.values()) {
      List<DescribeConfigsSynonym> values = new ArrayList<>();
      String value = explicit.get(config.key());
      if (value != null) {
        values.add(synonym(config.key(), value, ConfigSource.GROUP_CONFIG));
      }
      values.add(synonym(config.key(), config.defaultValue(), ConfigSource.DEFAULT_CONFIG));
      all.add(new ReportedConfig(config.key(), config.type(), config.description(), values));
    }
    return all;
  }

  @Nullable String value() {
    return synonyms.getFirst().value();
  }

  byte source() {
    return synonyms.getFirst().source();
  }

  static @Nullable String defaultOf(
      TopicConfig config, Map<String, String> explicit, int batchBytes) {
    return config == TopicConfig.MAX_MESSAGE_BYTES
        ? Integer.toString(batchBytes)
        : config.defaultValue(explicit);
  }

  static DescribeConfigsSynonym synonym(String name, @Nullable String value, ConfigSource source) {
    return new DescribeConfigsSynonym().setName(name).setValue(value).setSource(source.id());
  }
}
