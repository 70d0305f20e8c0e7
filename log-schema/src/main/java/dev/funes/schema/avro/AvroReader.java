package dev.funes.schema.avro;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.schema.InvalidValueException;
import dev.funes.schema.SchemaLimits;
import dev.funes.schema.common.JsonOutput;
import dev.funes.schema.common.WorkBudget;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/** Checks one value in Avro's binary encoding, and builds its tree if asked to. */
final class AvroReader {
  private final ByteBuffer in;
  private final boolean build;
  private final WorkBudget budget;

  AvroReader(ByteBuffer value, boolean build) {
    this(value, build, WorkBudget.forValue(value.remaining()));
  }

  AvroReader(ByteBuffer value, boolean build, WorkBudget budget) {
    this.in = value.slice().order(ByteOrder.LITTLE_ENDIAN);
    this.build = build;
    this.budget = budget;
  }

  @Nullable Object readAll(Schema type) {
    Object value = read(type, 0);
    requireEnd();
    return value;
  }

  WorkBudget budget() {
    return budget;
  }

  void requireEnd() {
    if (in.hasRemaining()) {
      throw new InvalidValueException(in.remaining() + " bytes follow the end of the value");
    }
  }

  @Nullable Object read(Schema type, int depth) {
    budget.item(depth);
    return switch (type.getType()) {
      case NULL -> null;
      case BOOLEAN -> bool();
      case INT -> int32();
      case LONG -> int64();
      case FLOAT -> {
        float value = need(Float.BYTES).getFloat();
        yield build ? JsonOutput.widen(value) : null;
      }
      case DOUBLE -> need(Double.BYTES).getDouble();
      case STRING -> string();
      case BYTES -> binary(type, take(int64()));
      case FIXED -> binary(type, take(type.getFixedSize()));
      case ENUM -> choose(type.getEnumSymbols(), "enum");
      case UNION -> read(choose(type.getTypes(), "union"), depth);
      case RECORD -> record(type, depth);
      case ARRAY -> array(type.getElementType(), depth);
      case MAP -> map(type.getValueType(), depth);
    };
  }

  private Object record(Schema type, int depth) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    for (Schema.Field field : type.getFields()) {
      readInto(fields, field.name(), field.schema(), depth);
    }
    return fields;
  }

  private Object map(Schema values, int depth) {
    Map<String, @Nullable Object> entries = new LinkedHashMap<>();
    blocks(() -> readInto(entries, string(), values, depth));
    return entries;
  }

  private void readInto(Map<String, @Nullable Object> parent, String name, Schema type, int depth) {
    try {
      Object value = read(type, depth + 1);
      if (build) {
        parent.put(name, value);
      }
    } catch (InvalidValueException e) {
      throw e.in(name);
    }
  }

  private Object array(Schema type, int depth) {
    List<@Nullable Object> items = new ArrayList<>();
    blocks(() -> {
      try {
        Object item = read(type, depth + 1);
        items.add(build ? item : null);
      } catch (InvalidValueException e) {
        throw e.at(items.size());
      }
    });
    return items;
  }

  void blocks(Runnable readItem) {
    for (long count = int64(); count != 0; count = int64()) {
      if (count > SchemaLimits.ITEMS_MAX || count < -SchemaLimits.ITEMS_MAX) {
        throw new InvalidValueException(
            "a block has more than " + SchemaLimits.ITEMS_MAX + " items");
      }
      long size = count < 0 ? int64() : 0;
      int start = in.position();
      for (long i = Math.abs(count); i > 0; i--) {
        readItem.run();
      }
      // Consumers skip a block by its size, so a wrong one would show them other data.
      if (count < 0 && size != in.position() - start) {
        throw new InvalidValueException("the size of a block does not match its items");
      }
    }
  }

  <T> T choose(List<T> choices, String kind) {
    long index = int64();
    if (index < 0 || index >= choices.size()) {
      throw new InvalidValueException("the " + kind + " has no index " + index);
    }
    return choices.get((int) index);
  }

  private @Nullable Object binary(Schema type, ByteBuffer bytes) {
    if (type.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
      if (bytes.hasRemaining() && bytes.remaining() <= SchemaLimits.NUMBER_CHARS_MAX) {
        var value = new BigDecimal(new BigInteger(copy(bytes)), decimal.getScale());
        if (value.precision() <= decimal.getPrecision()) {
          return value;
        }
      }
      throw new InvalidValueException(
          "expected a decimal of at most " + decimal.getPrecision() + " digits");
    }
    return build ? Base64.getEncoder().encodeToString(copy(bytes)) : null;
  }

  private static byte[] copy(ByteBuffer bytes) {
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(copy);
    return copy;
  }

  String string() {
    byte[] bytes = copy(take(int64()));
    String text = new String(bytes, UTF_8);
    // Malformed bytes become the replacement character, which a valid string may also contain.
    if (text.indexOf(0xFFFD) >= 0 && !Arrays.equals(text.getBytes(UTF_8), bytes)) {
      throw new InvalidValueException("the string is not valid UTF-8");
    }
    return text;
  }

  private boolean bool() {
    byte value = need(1).get();
    if (value != 0 && value != 1) {
      throw new InvalidValueException("a boolean must be 0 or 1, but is " + value);
    }
    return value == 1;
  }

  private long int32() {
    int start = in.position();
    long value = int64();
    if (value != (int) value || in.position() - start > 5) {
      throw new InvalidValueException("the int has more than 32 bits");
    }
    return value;
  }

  private long int64() {
    long zigzag = 0;
    for (int shift = 0; ; shift += 7) {
      int next = need(1).get() & 0xFF;
      if (shift == 63 && next > 1) {
        throw new InvalidValueException("the number has more than 64 bits");
      }
      zigzag |= (long) (next & 0x7F) << shift;
      if (next < 0x80) {
        return (zigzag >>> 1) ^ -(zigzag & 1);
      }
    }
  }

  private ByteBuffer take(long length) {
    if (length < 0) {
      throw new InvalidValueException("the length is negative");
    }
    ByteBuffer bytes = need(length).slice(in.position(), (int) length);
    in.position(in.position() + (int) length);
    return bytes;
  }

  private ByteBuffer need(long length) {
    if (length > in.remaining()) {
      throw new InvalidValueException("the value ends too early");
    }
    return in;
  }
}
