package dev.funes.client;

/** The meaning of a queue's filter, a subject or a schema. */
public enum Semantics {
  /**
   * A filter sees keys as stored, a subject does not apply to the topic that it is named after, and
   * the frames of an Avro schema of the type {@code bytes} include the length.
   */
  LEGACY,
  /** The default: the subjects that are named after a topic decode its keys and values. */
  CURRENT;

  static Semantics of(dev.funes.proto.v1.Semantics message) {
    return message == LEGACY.toProto() ? LEGACY : CURRENT;
  }

  dev.funes.proto.v1.Semantics toProto() {
    return dev.funes.proto.v1.Semantics.valueOf("SEMANTICS_" + name());
  }
}
