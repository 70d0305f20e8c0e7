package dev.funes.broker.dependants;

import dev.funes.cluster.Topic;
import java.util.Objects;

/** A changeable property of a topic that a dependant may rely on. */
public enum TopicAspect {
  PARTITIONS("partition_count", "add partitions to"),
  COMPACTION("configs", "compact"),
  SCHEMA("configs", "change the schema of"),
  SIZE_LIMIT("configs", "lower max.message.bytes of"),
  TRIM("before", "trim"),
  DELETION("force", "delete");

  /** The field of an error, by which listeners choose their error code. */
  final String field;

  final String verb;

  TopicAspect(String field, String verb) {
    this.field = field;
    this.verb = verb;
  }

  /** False also for a change that cannot harm, such as turning compaction off. */
  boolean changes(Topic before, Topic after) {
    return switch (this) {
      case PARTITIONS -> after.partitionCount() > before.partitionCount();
      case COMPACTION -> after.isCompacted() && !before.isCompacted();
      case SCHEMA ->
          !Objects.equals(before.schemaSubject(), after.schemaSubject())
              || before.hasFramedValues() != after.hasFramedValues();
      case SIZE_LIMIT -> after.batchBytesMax() < before.batchBytesMax();
      case TRIM, DELETION -> false;
    };
  }

  /** True if the topic differs in this aspect from one that was created with the defaults. */
  boolean isSet(Topic topic) {
    return changes(new Topic(topic.name(), topic.topicId(), 1, topic.settings()), topic);
  }

  /** Completes "the topic must", for a dependant that needs the default. */
  public String requirement() {
    return switch (this) {
      case PARTITIONS -> "have one partition";
      case COMPACTION -> "not be compacted";
      case SCHEMA -> "have no schema";
      case SIZE_LIMIT -> "not set max.message.bytes";
      case TRIM, DELETION -> "keep its records";
    };
  }
}
