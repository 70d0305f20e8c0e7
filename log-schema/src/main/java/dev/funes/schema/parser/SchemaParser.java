package dev.funes.schema.parser;

import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.InvalidValueException;
import dev.funes.schema.Schema;
import dev.funes.schema.SchemaLimits;
import dev.funes.schema.SchemaType;
import dev.funes.schema.avro.AvroSchema;
import dev.funes.schema.common.DeepStack;
import dev.funes.schema.common.JsonOutput;
import dev.funes.schema.common.ParsedSchema;
import dev.funes.schema.common.ReferenceCollector;
import dev.funes.schema.common.RegistrationLimits;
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
    Schema schema = parseWithDefects(type, text, references);
    String defect = schema.defect();
    if (defect != null) {
      throw new InvalidSchemaException(defect);
    }
    return schema;
  }

  /** Like {@link #parse}, but accepts a schema that has a {@linkplain Schema#defect defect}. */
  public static Schema parseWithDefects(
      SchemaType type, String text, Map<String, Schema> references) {
    return DeepStack.call(() -> parseText(type, text, references));
  }

  /**
   * Like {@link #parseWithDefects}, but also accepts what only an earlier release could register.
   */
  public static Schema parseStored(SchemaType type, String text, Map<String, Schema> references) {
    try {
      // The limits also select cheaper forms of patterns, so they are waived only if necessary.
      return parseWithDefects(type, text, references);
    } catch (InvalidSchemaException e) {
      return DeepStack.call(
          () -> RegistrationLimits.waive(() -> parseText(type, text, references)));
    }
  }

  private static Schema parseText(SchemaType type, String text, Map<String, Schema> references) {
    String clean = SchemaText.clean(text, SchemaLimits.bytesMax(type));
    Map<String, Schema> all = ReferenceCollector.flatten(type, clean, references);
    return switch (type) {
      case AVRO -> AvroSchema.parse(clean, references);
      case JSON -> JsonSchema.parse(clean, references, all);
      case PROTOBUF -> ProtobufSchema.parse(clean, references);
      case XSD -> XmlSchema.parse(clean, references, all);
    };
  }

  /**
   * Decodes an XSD file, which may be in any encoding that XML allows.
   *
   * @throws InvalidSchemaException if the bytes are not text in that encoding
   */
  public static String textOfXml(byte[] file) {
    return SchemaText.ofXml(file);
  }

  /** For caches: the length of its text, or more if the schema expands when it is parsed. */
  public static long weight(Schema schema) {
    return ((ParsedSchema) schema).weight();
  }

  /** Whether a Protobuf schema is given as a base64 {@code FileDescriptorProto}. */
  public static boolean isDescriptor(String text) {
    return ProtobufSchema.isDescriptor(text);
  }

  /**
   * Returns a JSON object with sorted keys and without layout.
   *
   * @throws InvalidValueException if the text is not a JSON object
   */
  public static String canonicalObject(String json) {
    return JsonOutput.canonicalObject(json);
  }

  /** Like {@link Schema#isAvroBytes} for the text of a stored Avro schema, without compiling it. */
  public static boolean isAvroBytes(String text) {
    return DeepStack.call(() -> RegistrationLimits.waive(() -> AvroSchema.isBytes(text)));
  }
}
