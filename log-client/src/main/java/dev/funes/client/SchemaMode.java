package dev.funes.client;

/** How the record values of a topic relate to its subject. */
public enum SchemaMode {
  /**
   * A value starts with a zero byte and the id of a version, as Confluent's serializers write it.
   */
  FRAMED,
  /** A value has no prefix, and must match the latest version. */
  PLAIN,
  /** A mode from a newer node. It is not valid in a request. */
  UNKNOWN
}
