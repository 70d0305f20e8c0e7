package dev.funes.broker.topic;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.ConfigRule;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicConfig;
import dev.funes.proto.v1.AlterTopicConfigsRequest;
import dev.funes.proto.v1.AlterTopicRequest;
import dev.funes.proto.v1.ConfigChange;
import dev.funes.proto.v1.CreateTopicRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** Validates the topic configs in requests. Every method throws {@link BrokerException}. */
final class ConfigRequests {
  private static final String FIELD = "configs";

  private ConfigRequests() {}

  /** The configs to set, in their stored form, and those to remove. */
  record Changes(Map<String, String> set, List<String> remove) {}

  /** The configs of a new topic, including those that the request gives as settings. */
  static Map<String, String> of(CreateTopicRequest request) {
    Map<String, String> configs = TopicSettingsMapping.toConfigs(request.getSettings());
    configs.putAll(CleanupMapping.toConfigs(request.getCleanup()));
    configs.putAll(SchemaMapping.toConfigs(request.getSchema()));
    configs.putAll(TierMapping.toConfigs(request.getLocalRetention()));
    configs.putAll(DeduplicationMapping.toConfigs(request.getDeduplication()));
    request
        .getConfigsMap()
        .forEach((key, value) -> {
          if (configs.put(key, canonical(config(key), value)) != null) {
            throw invalid(key + " is given both as a setting and as a config");
          }
        });
    requireOrderedLags(Map.of(), new Changes(configs, List.of()));
    return configs;
  }

  /** The configs that the request gives as settings. */
  static Map<String, String> of(AlterTopicRequest request, Topic topic) {
    Map<String, String> configs = TopicSettingsMapping.toConfigs(request.getSettings());
    configs.putAll(CleanupMapping.toConfigs(request.getCleanup()));
    configs.putAll(SchemaMapping.toConfigs(request.getSchema()));
    configs.putAll(TierMapping.toConfigs(request.getLocalRetention()));
    configs.putAll(DeduplicationMapping.toConfigs(request.getDeduplication()));
    requireOrderedLags(topic.configs(), new Changes(configs, List.of()));
    return configs;
  }

  static Changes of(AlterTopicConfigsRequest request, Topic topic) {
    Map<String, String> set = new HashMap<>();
    List<String> remove = new ArrayList<>();
    for (ConfigChange change : request.getChangesList()) {
      TopicConfig config = config(change.getName());
      String key = config.key();
      if (set.containsKey(key) || remove.contains(key)) {
        throw invalid(key + " is listed twice");
      }
      switch (change.getOperationCase()) {
        case SET -> set.put(key, canonical(config, change.getSet()));
        case APPEND -> set.put(key, editList(topic, config, change.getAppend(), ""));
        case SUBTRACT -> set.put(key, editList(topic, config, "", change.getSubtract()));
        case OPERATION_NOT_SET -> remove.add(key);
      }
    }
    if (request.getReplace()) {
      // A client that does not know the protection must not remove it.
      Arrays.stream(TopicConfig.values())
          .filter(config -> config != TopicConfig.PROTECT)
          .map(TopicConfig::key)
          .filter(key -> !set.containsKey(key) && !remove.contains(key))
          .forEach(remove::add);
    }
    Changes changes = new Changes(set, remove);
    requireOrderedLags(topic.configs(), changes);
    return changes;
  }

  /**
   * Checks only a change that sets a lag, so that lags stored in the wrong order block no other.
   */
  private static void requireOrderedLags(Map<String, String> current, Changes changes) {
    String minKey = TopicConfig.MIN_COMPACTION_LAG_MS.key();
    String maxKey = TopicConfig.MAX_COMPACTION_LAG_MS.key();
    if (!changes.set().containsKey(minKey) && !changes.set().containsKey(maxKey)) {
      return;
    }
    Map<String, String> after = new HashMap<>(current);
    changes.remove().forEach(after::remove);
    after.putAll(changes.set());
    String min = after.get(minKey);
    String max = after.get(maxKey);
    if (min != null && max != null && Long.parseLong(min) > Long.parseLong(max)) {
      throw invalid("%s (%s) must not exceed %s (%s)".formatted(minKey, min, maxKey, max));
    }
  }

  private static String editList(Topic topic, TopicConfig config, String append, String subtract) {
    if (config.type() != ConfigRule.Type.LIST) {
      throw invalid(config.key() + " is not a list, so it can only be set or deleted");
    }
    String current =
        topic.configs().getOrDefault(config.key(), Objects.toString(config.defaultValue(), ""));
    // Only the result must be valid: subtracting a malformed item changes nothing.
    return canonical(config, ConfigRule.edit(current, append, subtract));
  }

  private static TopicConfig config(String key) {
    return checked(() -> TopicConfig.of(key));
  }

  private static String canonical(TopicConfig config, String value) {
    return checked(() -> config.canonical(value));
  }

  private static <T> T checked(Supplier<T> value) {
    try {
      return value.get();
    } catch (IllegalArgumentException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
  }

  private static BrokerException invalid(String message) {
    return new BrokerException(BrokerErrors.invalid(FIELD, message));
  }
}
