package dev.funes.client;

/** The language of a schema. */
public enum SchemaType {
  AVRO,
  PROTOBUF,
  /** JSON Schema. */
  JSON,
  /** XML Schema. */
  XSD,
  /** A type from a newer node. It is not valid in a request. */
  UNKNOWN
}
