package dev.funes.schema.avro;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.funes.schema.InvalidValueException;
import dev.funes.schema.LimitException;
import dev.funes.schema.SafeText;
import dev.funes.schema.TimeText;
import dev.funes.schema.common.ByteOutput;
import dev.funes.schema.common.JsonInput;
import dev.funes.schema.common.WorkBudget;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/** Encodes one JSON value in Avro's binary encoding. */
final class AvroWriter {
  private static final int BYTES_PER_STEP = 16;

  private final ByteOutput out = new ByteOutput();
  private final WorkBudget budget;
  // In a default, bytes are a string with one character for each byte instead of base64.
  private boolean inDefault;

  private final NavigableMap<String, String> chosen;
  private final StringBuilder path = new StringBuilder();

  /** Whether a union also tries the branches after the first one that fits. */
  private boolean seeksAmbiguity;

  private boolean hasGuessed;
  private @Nullable String ambiguity;

  private AvroWriter(WorkBudget budget, Map<String, String> chosen) {
    this.budget = budget;
    this.chosen = new TreeMap<>(chosen);
  }

  /** Takes the result of {@link UnionBranches}, which may be empty or outdated. */
  static byte[] encode(
      Schema type, byte[] json, Map<String, String> chosen, Consumer<String> ambiguities) {
    JsonNode value = JsonInput.value(ByteBuffer.wrap(json));
    var writer = new AvroWriter(WorkBudget.forValue(json.length), chosen);
    writer.write(type, value, 0);
    if (writer.hasGuessed) {
      // The search has its own budget, so that it cannot make a valid value fail.
      var search = new AvroWriter(WorkBudget.forValue(json.length), chosen);
      search.seeksAmbiguity = true;
      try {
        search.write(type, value, 0);
        Optional.ofNullable(search.ambiguity).ifPresent(ambiguities);
      } catch (LimitException _) {
        ambiguities.accept(
            "it has too many unions to check that each fits only one type; name the types, as in {\"string\": ...}");
      }
    }
    return writer.out.toByteArray();
  }

  static byte[] encodeDefault(Schema.Field field, WorkBudget budget) {
    var writer = new AvroWriter(budget, Map.of());
    writer.writeMissing(field, 0);
    return writer.out.toByteArray();
  }

  static void checkDefault(Schema.Field field, WorkBudget budget) {
    if (AvroJson.defaultOf(field) != null) {
      var _ = encodeDefault(field, budget);
    }
  }

  private void write(Schema type, JsonNode value, int depth) {
    budget.item(depth);
    if (value.isTextual()) {
      budget.spend(value.asText().length() / BYTES_PER_STEP);
    }
    switch (type.getType()) {
      case NULL -> require(value.isNull(), "null", value);
      case BOOLEAN -> out.write(JsonInput.bool(value) ? 1 : 0);
      case INT -> out.zigzag(JsonInput.integer(units(type, value), Integer.SIZE, true));
      case LONG -> out.zigzag(JsonInput.integer(units(type, value), Long.SIZE, true));
      case FLOAT ->
          out.littleEndian(
              Float.floatToIntBits((float) JsonInput.floating(value, true)), Float.BYTES);
      case DOUBLE ->
          out.littleEndian(Double.doubleToLongBits(JsonInput.floating(value, false)), Double.BYTES);
      case STRING -> sized(JsonInput.utf8(value));
      case BYTES -> sized(binary(type, value));
      case FIXED -> {
        byte[] bytes = binary(type, value);
        require(bytes.length == type.getFixedSize(), type.getFixedSize() + " bytes", value);
        out.append(bytes);
      }
      case ENUM -> {
        if (!value.isTextual() || !type.hasEnumSymbol(value.asText())) {
          throw JsonInput.expected("a symbol of the enum " + type.getName(), value);
        }
        out.zigzag(type.getEnumOrdinal(value.asText()));
      }
      case ARRAY -> array(type.getElementType(), value, depth);
      case MAP -> map(type.getValueType(), value, depth);
      case RECORD -> record(type, value, depth);
      case UNION -> union(type.getTypes(), value, depth);
    }
  }

  /** A date or a time may be text instead of a number. */
  private JsonNode units(Schema type, JsonNode value) {
    if (inDefault || !value.isTextual() || !isTime(type)) {
      return value;
    }
    try {
      return LongNode.valueOf(TimeText.units(AvroTypes.ofScalar(type), value.asText()));
    } catch (DateTimeException | ArithmeticException _) {
      throw JsonInput.expected(
          "an integer or ISO 8601 text that fits " + type.getLogicalType().getName(), value);
    }
  }

  private static boolean isTime(Schema type) {
    return type.getLogicalType() != null && AvroTypes.ofScalar(type).unitNanos() > 0;
  }

  private void writeMember(Object name, Schema type, JsonNode value, int depth) {
    int length = path.length();
    path.append(UnionBranches.step(name));
    try {
      write(type, value, depth + 1);
    } finally {
      path.setLength(length);
    }
  }

  private String pointer() {
    budget.spend(path.length() / BYTES_PER_STEP);
    return path.toString();
  }

  /** The chosen branches at and below a place. The character 0 follows the slash. */
  private Map<String, String> chosenIn(String from, String place) {
    return chosen.subMap(from, place + "0");
  }

  private void array(Schema items, JsonNode value, int depth) {
    require(value.isArray(), "an array", value);
    if (!chosen.isEmpty()) {
      String next = pointer() + "/" + value.size();
      if (!chosenIn(next, next).isEmpty()) {
        // Items were removed, so the positions of the others are unknown.
        chosenIn(pointer() + "/", pointer()).clear();
      }
    }
    out.zigzag(value.size());
    for (int i = 0; i < value.size(); i++) {
      try {
        writeMember(i, items, value.get(i), depth);
      } catch (InvalidValueException e) {
        throw e.at(i);
      }
    }
    endBlocks(value);
  }

  private void map(Schema values, JsonNode value, int depth) {
    require(value.isObject(), "an object", value);
    out.zigzag(value.size());
    for (var entry : value.properties()) {
      try {
        sized(JsonInput.utf8(TextNode.valueOf(entry.getKey())));
        writeMember(entry.getKey(), values, entry.getValue(), depth);
      } catch (InvalidValueException e) {
        throw e.in(entry.getKey());
      }
    }
    endBlocks(value);
  }

  private void endBlocks(JsonNode container) {
    if (!container.isEmpty()) {
      out.zigzag(0);
    }
  }

  private void record(Schema type, JsonNode value, int depth) {
    require(value.isObject(), "an object", value);
    for (var entry : value.properties()) {
      budget.spend(1);
      if (type.getField(entry.getKey()) == null) {
        throw new InvalidValueException(type.getName() + " has no such field").in(entry.getKey());
      }
    }
    for (Schema.Field field : type.getFields()) {
      try {
        if (value.has(field.name())) {
          writeMember(field.name(), field.schema(), value.get(field.name()), depth);
        } else {
          writeMissing(field, depth + 1);
        }
      } catch (InvalidValueException e) {
        throw e.in(field.name());
      }
    }
  }

  private void writeMissing(Schema.Field field, int depth) {
    String fallback = AvroJson.defaultOf(field);
    if (fallback == null) {
      throw new InvalidValueException("the field is missing and has no default");
    }
    budget.spend(fallback.length() / 4);
    boolean before = inDefault;
    inDefault = true;
    try {
      write(field.schema(), JsonInput.schema(fallback), depth);
    } finally {
      inDefault = before;
    }
  }

  /** Uses the first branch that fits, or the one that an object like {"string": "a"} names. */
  private void union(List<Schema> branches, JsonNode value, int depth) {

    boolean hasDouble =
        branches.stream().anyMatch(branch -> branch.getType() == Schema.Type.DOUBLE);
    // Many words are valid base64, so text prefers a string to bytes, and also to a time.
    boolean skipsBytes =
        !inDefault && branches.stream().anyMatch(branch -> branch.getType() == Schema.Type.STRING);
    List<InvalidValueException> failures = new ArrayList<>();
    budget.spend(branches.size());
    boolean hasChoice = !inDefault && !value.isNull() && UnionBranches.hasChoice(branches);
    if (hasChoice && !chosen.isEmpty() && writeChosen(branches, value, depth)) {
      return;
    }
    for (boolean wrapped : new boolean[] {true, false}) {
      for (int i = 0; i < branches.size(); i++) {
        Schema branch = branches.get(i);
        JsonNode content = wrapped ? unwrap(branch, branches, value) : value;
        if (content == null
            || (branch.getType() == Schema.Type.NULL && !content.isNull())
            || (branch.getType() == Schema.Type.FLOAT && hasDouble && !wrapped)
            || ((isBase64(branch) || (isTime(branch) && value.isTextual()))
                && skipsBytes
                && !wrapped)) {
          continue;
        }
        InvalidValueException failure = tryBranch(i, branch, content, depth);
        if (failure == null) {
          if (hasChoice && !wrapped) {
            noteGuess(branch, branches.subList(i + 1, branches.size()), value, depth);
          }
          return;
        }
        failures.add(failure);
      }
    }
    if (failures.size() == 1) {
      throw failures.getFirst();
    }
    throw JsonInput.expected(
        "one of " + SafeText.brief(branches.stream().map(Schema::getName).toList()), value);
  }

  private boolean writeChosen(List<Schema> branches, JsonNode value, int depth) {
    int index =
        branches.stream()
            .map(Schema::getFullName)
            .toList()
            .indexOf(chosen.getOrDefault(pointer(), ""));
    return index >= 0 && tryBranch(index, branches.get(index), value, depth) == null;
  }

  /** Writes the value, or returns why it does not fit. */
  private @Nullable InvalidValueException tryBranch(
      int index, Schema branch, JsonNode value, int depth) {
    int start = out.size();
    String before = ambiguity;
    try {
      out.zigzag(index);
      write(branch, value, depth);
      return null;
    } catch (LimitException e) {
      throw e;
    } catch (InvalidValueException e) {
      out.truncate(start);
      ambiguity = before;
      return e;
    }
  }

  /** A plain integer or string is what the JSON says, so only other types are guesses. */
  private void noteGuess(Schema taken, List<Schema> later, JsonNode value, int depth) {
    boolean isLiteral =
        switch (taken.getType()) {
          case INT, LONG, STRING, BOOLEAN -> taken.getLogicalType() == null;
          case DOUBLE -> value.isFloatingPointNumber();
          default -> false;
        };
    if (isLiteral) {
      return;
    }
    hasGuessed = true;
    for (Schema other : later) {
      if (seeksAmbiguity && ambiguity == null && tryBranch(0, other, value, depth) == null) {
        ambiguity =
            "%s fits both %s and %s; to choose, write {\"%3$s\": ...}"
                .formatted(
                    path.isEmpty() ? "it" : SafeText.brief(path),
                    SafeText.brief(taken.getFullName()),
                    SafeText.brief(other.getFullName()));
      }
    }
  }

  private static boolean isBase64(Schema type) {
    return (type.getType() == Schema.Type.BYTES || type.getType() == Schema.Type.FIXED)
        && !(type.getLogicalType() instanceof LogicalTypes.Decimal);
  }

  private static @Nullable JsonNode unwrap(Schema branch, List<Schema> branches, JsonNode value) {
    JsonNode content = value.size() == 1 ? value.get(branch.getFullName()) : null;
    // The object may also be the plain form of a record whose only field has that name.
    return content == null
            || branches.stream()
                .anyMatch(other ->
                    other.getType() == Schema.Type.RECORD
                        && other.getField(branch.getFullName()) != null)
        ? null
        : content;
  }

  private byte[] binary(Schema type, JsonNode value) {
    if (inDefault) {
      require(value.isTextual(), "a string", value);
      return value.asText().getBytes(ISO_8859_1);
    }
    if (!(type.getLogicalType() instanceof LogicalTypes.Decimal decimal)) {
      return JsonInput.base64(value);
    }
    require(value.isNumber() || value.isTextual(), "a number", value);
    BigDecimal number = JsonInput.number(value.asText()).stripTrailingZeros();
    require(
        number.scale() <= decimal.getScale()
            && number.setScale(decimal.getScale()).precision() <= decimal.getPrecision(),
        "at most "
            + decimal.getPrecision()
            + " digits, "
            + decimal.getScale()
            + " of them after the point",
        value);
    byte[] digits = number.setScale(decimal.getScale()).unscaledValue().toByteArray();
    if (type.getType() != Schema.Type.FIXED || digits.length >= type.getFixedSize()) {
      return digits;
    }
    budget.spend(type.getFixedSize() / BYTES_PER_STEP);
    byte[] padded = new byte[type.getFixedSize()];
    Arrays.fill(padded, (byte) (number.signum() < 0 ? -1 : 0));
    System.arraycopy(digits, 0, padded, padded.length - digits.length, digits.length);
    return padded;
  }

  private void sized(byte[] bytes) {
    out.zigzag(bytes.length);
    out.append(bytes);
  }

  private static void require(boolean condition, String expected, JsonNode value) {
    if (!condition) {
      throw JsonInput.expected(expected, value);
    }
  }
}
