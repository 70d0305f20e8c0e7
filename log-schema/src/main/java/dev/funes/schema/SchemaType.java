package dev.funes.schema;

/** The language of a schema. The names are those of {@code schemaType} in the REST API. */
public enum SchemaType {
  AVRO,
  JSON,
  PROTOBUF,
  XSD
}
