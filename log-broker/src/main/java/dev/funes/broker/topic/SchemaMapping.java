package dev.funes.broker.topic;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.schema.SchemaOperations;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicConfig;
import dev.funes.proto.v1.SchemaMode;
import dev.funes.proto.v1.TopicSchema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Converts and checks the two configs that give a topic a schema. Throws BrokerException. */
final class SchemaMapping {

  private static final String SUBJECT = TopicConfig.SCHEMA_SUBJECT.key();
  private static final String MODE = TopicConfig.SCHEMA_MODE.key();

  private SchemaMapping() {}

  /** The fields that are present, as configs. */
  static Map<String, String> toConfigs(TopicSchema given) {
    Map<String, String> configs = new HashMap<>();
    if (given.hasSubject()) {
      configs.put(SUBJECT, given.getSubject());
    }
    switch (given.getMode()) {
      case SCHEMA_MODE_FRAMED -> configs.put(MODE, "framed");
      case SCHEMA_MODE_PLAIN -> configs.put(MODE, "plain");
      case SCHEMA_MODE_UNSPECIFIED -> {}
      case UNRECOGNIZED ->
          throw invalid(MODE + " must be framed or plain, was " + given.getModeValue());
    }
    return configs;
  }

  static TopicSchema toProto(Topic topic, String subject) {
    return TopicSchema.newBuilder()
        .setSubject(subject)
        .setMode(
            topic.hasFramedValues() ? SchemaMode.SCHEMA_MODE_FRAMED : SchemaMode.SCHEMA_MODE_PLAIN)
        .build();
  }

  static boolean isIn(Map<String, String> configs) {
    return configs.containsKey(SUBJECT) || configs.containsKey(MODE);
  }

  /** Completes changes so that a topic has either both configs or neither. */
  static ConfigRequests.Changes complete(
      ConfigRequests.Changes changes, Map<String, String> current, Catalog catalog) {
    if (!isIn(changes.set())
        && !(isIn(current)
            && (changes.remove().contains(SUBJECT) || changes.remove().contains(MODE)))) {
      return changes;
    }
    Map<String, String> set = new HashMap<>(changes.set());
    List<String> remove = new ArrayList<>(changes.remove());
    String old = current.getOrDefault(SUBJECT, "");
    String subject = set.getOrDefault(SUBJECT, remove.contains(SUBJECT) ? "" : old);
    boolean needsMode = !subject.equals(old) || remove.contains(MODE);
    remove.removeAll(List.of(SUBJECT, MODE));
    if (subject.isEmpty()) {
      if (set.containsKey(MODE)) {
        throw invalid(MODE + " requires " + SUBJECT);
      }
      set.remove(SUBJECT);
      remove.addAll(List.of(SUBJECT, MODE));
    } else if (needsMode) {
      set.putIfAbsent(
          MODE, SchemaOperations.isFramedByDefault(catalog, subject) ? "framed" : "plain");
    }
    return new ConfigRequests.Changes(set, remove);
  }

  private static BrokerException invalid(String message) {
    return new BrokerException(BrokerErrors.invalid("configs", message));
  }
}
