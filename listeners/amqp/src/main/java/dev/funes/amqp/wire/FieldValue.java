package dev.funes.amqp.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A value of a field table, as it is encoded. The types are those of RabbitMQ's errata, and the
 * specification's {@code L} and {@code U}, which some clients send.
 *
 * @param value without the length prefix of strings, tables and arrays
 */
@SuppressWarnings("ArrayRecordComponent") // Equality is written out below.
public record FieldValue(char type, byte[] value) {
  public static final FieldValue VOID = new FieldValue('V', new byte[0]);

  static final int VARIABLE = -1;

  public static FieldValue of(String text) {
    return new FieldValue('S', text.getBytes(UTF_8));
  }

  public static FieldValue of(boolean value) {
    return number('t', value ? 1 : 0);
  }

  public static FieldValue of(long value) {
    return number('l', value);
  }

  /** Creates a value of a type with a fixed width from the low bytes of the number. */
  public static FieldValue number(char type, long bits) {
    return new FieldValue(type, new WireWriter().number(bits, width(type)).toBytes());
  }

  public static FieldValue table(Map<String, FieldValue> entries) {
    WireWriter out = new WireWriter();
    entries.forEach((name, field) -> out.string(name).field(field));
    return new FieldValue('F', out.toBytes());
  }

  public static FieldValue array(List<FieldValue> elements) {
    WireWriter out = new WireWriter();
    elements.forEach(out::field);
    return new FieldValue('A', out.toBytes());
  }

  static int width(char type) {
    return switch (type) {
      case 'V' -> 0;
      case 't', 'b', 'B' -> 1;
      case 's', 'U', 'u' -> 2;
      case 'I', 'i', 'f' -> 4;
      case 'D' -> 5;
      case 'l', 'L', 'd', 'T' -> 8;
      case 'S', 'x', 'F', 'A' -> VARIABLE;
      default ->
          throw ReplyCode.SYNTAX_ERROR.error("unknown field type 0x%02x".formatted((int) type));
    };
  }

  public boolean isInteger() {
    return "bBsUuIilL".indexOf(type) >= 0;
  }

  public boolean isString() {
    return type == 'S' || type == 'x';
  }

  public boolean isTrue() {
    return type == 't' && value[0] != 0;
  }

  /** The value of an integer or a timestamp, or the bits of a floating-point number. */
  public long asLong() {
    long bits = new WireReader(value).number(value.length);
    int unused = Long.SIZE - 8 * value.length;
    return "Bui".indexOf(type) >= 0 ? bits : bits << unused >> unused;
  }

  public BigDecimal asDecimal() {
    WireReader in = new WireReader(value);
    int scale = in.uint8();
    int unscaled = (int) in.uint32(); // It is signed.
    return BigDecimal.valueOf(unscaled, scale);
  }

  public String asString() {
    return new String(value, UTF_8);
  }

  /** Empty unless this is a table. */
  public Map<String, FieldValue> asTable() {
    return type == 'F' ? new WireReader(value).entries() : Map.of();
  }

  /** Empty unless this is an array. */
  public List<FieldValue> asArray() {
    return type == 'A' ? new WireReader(value).elements() : List.of();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof FieldValue(char otherType, byte[] otherValue)
        && type == otherType
        && Arrays.equals(value, otherValue);
  }

  @Override
  public int hashCode() {
    return 31 * type + Arrays.hashCode(value);
  }

  @Override
  public String toString() {
    return "Field[" + type + ", " + value.length + " bytes]";
  }
}
