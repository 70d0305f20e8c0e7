package dev.funes.amqp.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import dev.funes.amqp.wire.AmqpException;
import dev.funes.amqp.wire.FieldValue;
import dev.funes.amqp.wire.WireReader;
import dev.funes.amqp.wire.WireWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts a field to the value that other protocols see, and back. Strings and byte arrays keep
 * their bytes, tables and arrays become JSON, and the other types become text. A <em>hint</em>
 * restores the field: it is the type letter if the text is enough, and otherwise the whole field in
 * Base64.
 */
public final class FieldText {
  private FieldText() {}

  /** Returns null for the void type. */
  public static byte @Nullable [] plain(FieldValue field) {
    if (field.isString()) {
      return field.value();
    }
    return field.type() == 'V' ? null : text(field).getBytes(UTF_8);
  }

  public static String text(FieldValue field) {
    return switch (field.type()) {
      case 'S', 'x' -> field.asString();
      case 'V' -> "null";
      case 't' -> Boolean.toString(field.isTrue());
      case 'f' -> Float.toString(Float.intBitsToFloat((int) field.asLong()));
      case 'd' -> Double.toString(Double.longBitsToDouble(field.asLong()));
      case 'D' -> field.asDecimal().toString();
      case 'A' -> field.asArray().stream().map(FieldText::json).collect(joining(",", "[", "]"));
      case 'F' ->
          field.asTable().entrySet().stream()
              .map(entry -> quote(entry.getKey()) + ":" + json(entry.getValue()))
              .collect(joining(",", "{", "}"));
      default -> Long.toString(field.asLong());
    };
  }

  /** Returns the value with the types of JSON. Integers and timestamps are of type Long. */
  public static @Nullable Object value(FieldValue field) {
    return switch (field.type()) {
      case 'V' -> null;
      case 'S', 'x' -> field.asString();
      case 't' -> field.isTrue();
      case 'f', 'd' -> Double.valueOf(text(field));
      case 'D' -> field.asDecimal();
      case 'A' -> {
        List<@Nullable Object> list = new ArrayList<>();
        field.asArray().forEach(each -> list.add(value(each)));
        yield list;
      }
      case 'F' -> {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        field.asTable().forEach((name, each) -> map.put(name, value(each)));
        yield map;
      }
      default -> field.asLong();
    };
  }

  static String hint(FieldValue field, byte @Nullable [] plain) {
    if (field.type() == 'V' || (plain != null && field.equals(parse(field.type(), plain)))) {
      return String.valueOf(field.type());
    }
    byte[] encoded = new WireWriter().field(field).toBytes();
    return Base64.getUrlEncoder().withoutPadding().encodeToString(encoded);
  }

  /**
   * Returns the field that a header value stands for. Any producer can write or change a hint, so
   * one that does not fit the value is ignored.
   */
  static FieldValue restore(byte @Nullable [] plain, @Nullable String hint) {
    if (plain == null) {
      return FieldValue.VOID;
    }
    if (hint != null) {
      FieldValue field = hint.length() == 1 ? parse(hint.charAt(0), plain) : decode(hint);
      if (field != null && Arrays.equals(plain(field), plain)) {
        return field;
      }
    }
    return new FieldValue('S', plain);
  }

  /** Returns null if the text alone does not determine a field of the type. */
  static @Nullable FieldValue parse(char type, byte[] plain) {
    if (type == 'S' || type == 'x') {
      return new FieldValue(type, plain);
    }
    String text = new String(plain, UTF_8);
    try {
      return switch (type) {
        case 't' -> FieldValue.of(text.equals("true"));
        case 'f' -> FieldValue.number(type, Float.floatToIntBits(Float.parseFloat(text)));
        case 'd' -> FieldValue.number(type, Double.doubleToLongBits(Double.parseDouble(text)));
        case 'b', 'B', 's', 'U', 'u', 'I', 'i', 'l', 'L', 'T' ->
            FieldValue.number(type, Long.parseLong(text));
        default -> null;
      };
    } catch (NumberFormatException e) {
      return null;
    }
  }

  private static @Nullable FieldValue decode(String hint) {
    try {
      return new WireReader(Base64.getUrlDecoder().decode(hint)).field();
    } catch (IllegalArgumentException | AmqpException e) {
      return null;
    }
  }

  private static String json(FieldValue field) {
    String text = text(field);
    boolean notFinite = text.equals("NaN") || text.endsWith("Infinity");
    return field.isString() || notFinite ? quote(text) : text;
  }

  private static String quote(String text) {
    StringBuilder json = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < ' ') {
        json.append("\\u%04x".formatted((int) c));
      } else {
        json.append(c == '"' || c == '\\' ? "\\" : "").append(c);
      }
    }
    return json.append('"').toString();
  }
}
