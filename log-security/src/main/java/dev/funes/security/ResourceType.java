package dev.funes.security;

/** The kinds of resources that access rules protect. */
public enum ResourceType {
  CLUSTER,
  TOPIC,
  GROUP,
  /** Stored for Kafka's tools. No operation checks it. */
  TRANSACTIONAL_ID
}
