package dev.funes.security;

/** What a principal does to a resource. The names and their meaning are Kafka's. */
public enum Operation {
  /** Every operation. Valid only in an {@link Acl}. */
  ALL,
  READ,
  WRITE,
  CREATE,
  DELETE,
  ALTER,
  DESCRIBE,
  DESCRIBE_CONFIGS,
  ALTER_CONFIGS,
  /** Stored for Kafka's tools. It gives no access to the calls between nodes. */
  CLUSTER_ACTION,
  IDEMPOTENT_WRITE
}
