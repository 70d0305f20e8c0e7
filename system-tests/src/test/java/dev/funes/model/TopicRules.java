package dev.funes.model;

import dev.funes.client.TopicInfo;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** The settings of a topic that decide which messages it accepts and keeps. */
record TopicRules(
    int partitions,
    boolean compacts,
    boolean hasSizeLimit,
    boolean hasShortRetention,
    String subject,
    boolean isMirror) {
  static final long SHORT_RETENTION_MILLIS = 1000;

  static TopicRules of(TopicInfo topic, boolean isMirror) {
    return new TopicRules(
        topic.partitionCount(),
        topic.cleanup().policy().compacts(),
        topic.configs().containsKey("max.message.bytes"),
        Objects.equals(topic.settings().retentionMillis(), SHORT_RETENTION_MILLIS),
        topic.configs().getOrDefault("schema.subject", ""),
        isMirror);
  }

  /** Returns the drop reasons for which the topic rejects the message. */
  Set<String> objections(Message message) {
    Set<String> reasons = new TreeSet<>();
    if (isMirror) {
      reasons.add("denied");
    }
    if (compacts && message.key() == null) {
      reasons.add("missing-key");
    }
    if (hasSizeLimit
        && (message.body() == Message.Body.LARGE || message.body() == Message.Body.HUGE)) {
      reasons.add("too-large");
    }
    if (!subject.isEmpty()
        && (message.body() == Message.Body.INVALID
            || message.isAvro() != subject.equals(Message.AVRO_SUBJECT))) {
      reasons.add("schema-mismatch");
    }
    return reasons;
  }

  boolean rejects(Message message) {
    return !objections(message).isEmpty();
  }
}
