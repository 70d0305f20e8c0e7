package dev.funes.schema.avro;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.InvalidValueException;
import dev.funes.schema.SafeText;
import dev.funes.schema.Schema;
import dev.funes.schema.SchemaLimits;
import dev.funes.schema.SchemaType;
import dev.funes.schema.common.BreakingChanges;
import dev.funes.schema.common.JsonInput;
import dev.funes.schema.common.ParsedSchema;
import dev.funes.schema.common.WorkBudget;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema.Field;
import org.apache.avro.Schema.Parser;
import org.jspecify.annotations.Nullable;

/**
 * An Avro schema. The library parses it, but does not read values: its readers have no limit on
 * items, name no field, and accept malformed booleans and strings.
 */
public final class AvroSchema extends ParsedSchema {
  private final org.apache.avro.Schema root;
  private final Map<String, org.apache.avro.Schema> named;

  private AvroSchema(
      String text,
      String canonical,
      Map<String, Schema> references,
      org.apache.avro.Schema root,
      Map<String, org.apache.avro.Schema> named) {
    super(SchemaType.AVRO, text, canonical, references);
    this.root = root;
    this.named = named;
  }

  public static Schema parse(String text, Map<String, Schema> references) {
    JsonNode json = JsonInput.schema(text);
    Map<String, org.apache.avro.Schema> known = new TreeMap<>();
    new TreeMap<>(references).values().forEach(other -> known.putAll(((AvroSchema) other).named));
    Parser parser = new Parser().setValidateDefaults(false);
    org.apache.avro.Schema root;
    try {
      root = parser.addTypes(known.values()).parse(AvroJson.forParser(json).toString());
    } catch (AvroRuntimeException | IllegalArgumentException e) {
      throw new InvalidSchemaException(
          SafeText.of(e).replaceAll("org\\.apache\\.avro\\.\\w+Exception: ", ""));
    } catch (RuntimeException e) {
      // The library fails in other ways on an undefined name at the top, and on misplaced values.
      throw new InvalidSchemaException(
          json.isTextual()
              ? "undefined schema: " + json.asText()
              : "the schema is malformed: " + SafeText.of(e));
    }
    Map<String, org.apache.avro.Schema> named = new TreeMap<>(known);
    check(root, named, Collections.newSetFromMap(new IdentityHashMap<>()), WorkBudget.forSchema());
    return new AvroSchema(
        JsonInput.withoutComments(text), AvroJson.canonical(json), references, root, named);
  }

  private static void check(
      org.apache.avro.Schema type,
      Map<String, org.apache.avro.Schema> named,
      Set<org.apache.avro.Schema> visited,
      WorkBudget budget) {
    if (!visited.add(type)) {
      return;
    }
    if (type.getLogicalType() instanceof LogicalTypes.Decimal decimal
        && decimal.getPrecision() > SchemaLimits.NUMBER_CHARS_MAX) {
      throw new InvalidSchemaException(
          "the precision of a decimal is more than " + SchemaLimits.NUMBER_CHARS_MAX + " digits");
    }
    if (isNamed(type)) {
      named.put(type.getFullName(), type);
    }
    switch (type.getType()) {
      case ARRAY -> check(type.getElementType(), named, visited, budget);
      case MAP -> check(type.getValueType(), named, visited, budget);
      case UNION -> type.getTypes().forEach(branch -> check(branch, named, visited, budget));
      case FIXED -> {
        if (type.getFixedSize() > SchemaLimits.VALUE_BYTES_MAX) {
          throw new InvalidSchemaException(
              "the size of "
                  + type.getName()
                  + " is more than "
                  + SchemaLimits.VALUE_BYTES_MAX
                  + " bytes");
        }
      }
      case RECORD -> {
        for (Field field : type.getFields()) {
          check(field.schema(), named, visited, budget);
          try {
            AvroWriter.checkDefault(field, budget);
          } catch (InvalidValueException e) {
            throw new InvalidSchemaException(
                "the default of "
                    + type.getName()
                    + "."
                    + field.name()
                    + " is invalid: "
                    + e.getMessage());
          }
        }
      }
      default -> {}
    }
  }

  static boolean isNamed(org.apache.avro.Schema type) {
    return switch (type.getType()) {
      case RECORD, ENUM, FIXED -> true;
      default -> false;
    };
  }

  @Override
  protected void compare(Schema writer, BreakingChanges problems) {
    new AvroComparison(problems).compare(root, ((AvroSchema) writer).root, "");
  }

  @Override
  public void validate(ByteBuffer value) {
    new AvroReader(value, false).readAll(root);
  }

  @Override
  public @Nullable Object decode(ByteBuffer value) {
    return new AvroReader(value, true).readAll(root);
  }

  @Override
  public byte[] fromJson(byte[] json) {
    byte[] value =
        AvroWriter.encode(
            root, JsonInput.value(ByteBuffer.wrap(json)), WorkBudget.forValue(json.length));
    validate(ByteBuffer.wrap(value));
    return value;
  }
}
