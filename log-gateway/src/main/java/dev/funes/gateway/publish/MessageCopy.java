package dev.funes.gateway.publish;

import dev.funes.cluster.Topic;

/** A message as one topic receives it. */
record MessageCopy(Topic topic, PublishRecord record, long bytes) {

  boolean hasSchema() {
    return topic.schemaSubject() != null;
  }
}
