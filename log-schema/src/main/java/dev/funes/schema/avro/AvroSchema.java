package dev.funes.schema.avro;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.InvalidValueException;
import dev.funes.schema.Resolution;
import dev.funes.schema.SafeText;
import dev.funes.schema.Schema;
import dev.funes.schema.SchemaLimits;
import dev.funes.schema.SchemaType;
import dev.funes.schema.ValueDetails;
import dev.funes.schema.ValueType;
import dev.funes.schema.common.BreakingChanges;
import dev.funes.schema.common.DeepStack;
import dev.funes.schema.common.JsonInput;
import dev.funes.schema.common.ParsedSchema;
import dev.funes.schema.common.WorkBudget;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.LogicalTypes;
import org.apache.avro.NameValidator;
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
  private final String outline;
  private final @Nullable String defect;
  private final boolean hasInvalidName;
  private final boolean hasChoice;

  /** What the check of all types finds. */
  private static final class Findings {
    /** A precision of 4.0 is the same JSON as 4, but does not make a decimal. */
    final StringBuilder decimals = new StringBuilder();

    @Nullable String defect;
    @Nullable String invalidName;
    boolean hasChoice;
  }

  private AvroSchema(
      String text,
      String outline,
      Findings findings,
      Map<String, Schema> references,
      org.apache.avro.Schema root,
      Map<String, org.apache.avro.Schema> named) {
    super(SchemaType.AVRO, text, outline + findings.decimals, references);
    this.outline = outline;
    this.defect = findings.defect == null ? findings.invalidName : findings.defect;
    this.hasInvalidName = findings.invalidName != null;
    this.hasChoice = findings.hasChoice;
    this.root = root;
    this.named = named;
  }

  public static Schema parse(String text, Map<String, Schema> references) {
    JsonNode json = JsonInput.schema(text);
    Map<String, org.apache.avro.Schema> known = new TreeMap<>();
    new TreeMap<>(references).values().forEach(other -> known.putAll(((AvroSchema) other).named));
    var findings = new Findings();
    org.apache.avro.Schema root;
    try {
      root = parseTypes(json, known, new Parser());
    } catch (InvalidSchemaException e) {
      // Avro before 1.12 did not check namespaces, so other registries hold names such as
      // my-db.public.
      root = parseTypes(json, known, new Parser(NameValidator.NO_VALIDATION));
      findings.invalidName = e.getMessage();
    }
    Map<String, org.apache.avro.Schema> named = new TreeMap<>(known);
    check(
        root,
        findings,
        named,
        Collections.newSetFromMap(new IdentityHashMap<>()),
        WorkBudget.forSchema());
    return new AvroSchema(
        JsonInput.withoutComments(text),
        AvroJson.canonical(json),
        findings,
        references,
        root,
        named);
  }

  public static boolean isBytes(String text) {
    JsonNode type = JsonInput.schema(text);
    while (type.isObject()) {
      type = type.path("type");
    }
    return type.asText().equals("bytes");
  }

  private static org.apache.avro.Schema parseTypes(
      JsonNode json, Map<String, org.apache.avro.Schema> known, Parser parser) {
    try {
      return parser
          .setValidateDefaults(false)
          .addTypes(known.values())
          .parse(AvroJson.forParser(json).toString());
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
  }

  private static void check(
      org.apache.avro.Schema type,
      Findings findings,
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
    if ("decimal".equals(type.getProp("logicalType"))) {
      findings.decimals.append(type.getLogicalType() == null ? '-' : '+');
    }
    findings.hasChoice |= type.isUnion() && UnionBranches.hasChoice(type.getTypes());
    if (isNamed(type)) {
      named.put(type.getFullName(), type);
    }
    switch (type.getType()) {
      case ARRAY -> check(type.getElementType(), findings, named, visited, budget);
      case MAP -> check(type.getValueType(), findings, named, visited, budget);
      case UNION ->
          type.getTypes().forEach(branch -> check(branch, findings, named, visited, budget));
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
          check(field.schema(), findings, named, visited, budget);
          try {
            if (findings.defect == null) {
              AvroWriter.checkDefault(field, budget);
            }
          } catch (InvalidValueException e) {
            findings.defect =
                "the default of %s.%s is invalid: %s"
                    .formatted(type.getName(), field.name(), e.getMessage());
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
  public String outline() {
    return outline;
  }

  @Override
  public @Nullable String defect() {
    return defect;
  }

  @Override
  public boolean hasInvalidName() {
    return hasInvalidName;
  }

  @Override
  public boolean inlines(Schema other) {
    return other instanceof AvroSchema avro
        && named.keySet().stream().allMatch(avro.named::containsKey)
        && DeepStack.call(() -> {
          try {
            return root.toString().equals(avro.root.toString());
          } catch (AvroRuntimeException _) {
            // Its references nest deeper than any single schema may.
            return false;
          }
        });
  }

  @Override
  protected void compare(Schema writer, BreakingChanges problems) {
    new AvroComparison(problems).compare(root, ((AvroSchema) writer).root, "");
  }

  @Override
  public ValueType valueType() {
    return new AvroTypes().of(root, 0);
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
  public @Nullable Object resolve(Schema writer, ByteBuffer value, Resolution resolution) {
    return new AvroResolver(new AvroReader(value, true), resolution)
        .readAll(root, ((AvroSchema) writer).root);
  }

  @Override
  public @Nullable Schema counterpart(Schema writer) {
    return writer instanceof AvroSchema avro
            && (avro.root.isUnion()
                || AvroComparison.match(root, avro.root, WorkBudget.forSchema()) != null)
        ? this
        : null;
  }

  @Override
  public ValueDetails details(ByteBuffer value) {
    return hasChoice ? new ValueDetails(UnionBranches.of(root, value), false) : ValueDetails.NONE;
  }

  @Override
  public byte[] fromJson(byte[] json) {
    return fromJson(json, ValueDetails.NONE, _ -> {});
  }

  @Override
  public byte[] fromJson(byte[] json, ValueDetails details, Consumer<String> warnings) {
    byte[] value = AvroWriter.encode(root, json, details.branches(), warnings);
    validate(ByteBuffer.wrap(value));
    return value;
  }

  @Override
  public boolean isAvroBytes() {
    return root.getType() == org.apache.avro.Schema.Type.BYTES;
  }
}
