package dev.funes.client;

/** The meaning of a queue's filter, a subject or a schema, which changed with feature level 10. */
public enum Semantics {
  /**
   * A filter sees keys as stored, a subject does not apply to the topic that it is named after, and
   * the frames of an Avro schema of the type {@code bytes} include the length.
   */
  LEGACY,
  /** The meaning since level 10. */
  CURRENT;

  static Semantics of(dev.funes.proto.v1.Semantics message) {
    return message == LEGACY.toProto() ? LEGACY : CURRENT;
  }

  dev.funes.proto.v1.Semantics toProto() {
    return dev.funes.proto.v1.Semantics.valueOf("SEMANTICS_" + name());
  }
}
