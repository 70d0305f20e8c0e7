package dev.funes.schema.parser;

import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.Schema;
import dev.funes.schema.SchemaType;
import dev.funes.schema.avro.AvroSchema;
import dev.funes.schema.common.DeepStack;
import dev.funes.schema.common.ReferenceCollector;
import dev.funes.schema.common.SchemaText;
import dev.funes.schema.json.JsonSchema;
import dev.funes.schema.protobuf.ProtobufSchema;
import dev.funes.schema.xsd.XmlSchema;
import java.util.Map;

/** Parses schemas of every format. Thread-safe. */
public final class SchemaParser {
  private SchemaParser() {}

  /**
   * Parses a schema. A Protobuf schema is source text or a base64 {@code FileDescriptorProto}.
   *
   * @param references the direct references by name (an Avro type, a {@code $ref}, an import or a
   *     {@code schemaLocation}), each parsed with its own references
   * @throws InvalidSchemaException naming the cause
   */
  public static Schema parse(SchemaType type, String text, Map<String, Schema> references) {
    return DeepStack.call(
        () -> {
          String clean = SchemaText.clean(text);
          Map<String, Schema> all = ReferenceCollector.flatten(type, clean, references);
          return switch (type) {
            case AVRO -> AvroSchema.parse(clean, references);
            case JSON -> JsonSchema.parse(clean, references, all);
            case PROTOBUF -> ProtobufSchema.parse(clean, references);
            case XSD -> XmlSchema.parse(clean, references, all);
          };
        });
  }

  /**
   * Decodes a schema file by its byte order mark or XML declaration, or else as UTF-8.
   *
   * @throws InvalidSchemaException if the bytes are not text in that encoding
   */
  public static String textOf(byte[] file) {
    return SchemaText.decode(file);
  }
}
