package dev.funes.gateway.publish;

import dev.funes.cluster.Topic;

/** A message as one topic receives it. */
record Copy(Topic topic, Outgoing record, long bytes) {

  boolean hasSchema() {
    return topic.schemaSubject() != null;
  }
}
