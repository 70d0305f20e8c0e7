package dev.funes.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.schema.parser.SchemaParser;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Shorthands for the tests of this package. JSON is written with single quotes. */
public final class Samples {
  private Samples() {}

  public static String json(String text) {
    return text.replace('\'', '"');
  }

  public static Schema parse(SchemaType type, String text) {
    return SchemaParser.parse(type, json(text), Map.of());
  }

  public static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(json(text).getBytes(UTF_8));
  }

  public static ByteBuffer hex(String digits) {
    return ByteBuffer.wrap(HexFormat.of().parseHex(digits));
  }

  public static String roundTrip(Schema schema, String value) {
    return schema.toJson(ByteBuffer.wrap(schema.fromJson(bytes(value).array()))).replace('"', '\'');
  }

  /** Joins the texts for the numbers from 0 to {@code count - 1}. */
  public static String repeat(int count, IntFunction<String> text) {
    return IntStream.range(0, count).mapToObj(text).collect(Collectors.joining());
  }

  public static void rejectsSchema(SchemaType type, String text, String message) {
    assertThatThrownBy(() -> parse(type, text))
        .isInstanceOf(InvalidSchemaException.class)
        .hasMessageContaining(message);
  }

  public static void rejectsValue(Schema schema, ByteBuffer value, String message) {
    assertThatThrownBy(() -> schema.validate(value))
        .isInstanceOf(InvalidValueException.class)
        .hasMessageContaining(message);
  }

  public static void rejectsValue(Schema schema, String input, String message) {
    assertThatThrownBy(() -> roundTrip(schema, input))
        .isInstanceOf(InvalidValueException.class)
        .hasMessageContaining(message);
  }

  /** Checks that no truncation or changed byte of a value fails in an unexpected way. */
  public static void survivesDamage(Schema schema, byte[] value) {
    for (int at = 0; at < value.length; at++) {
      for (int mask : new int[] {0, 1, 0x80, 0xFF}) {
        byte[] damaged = value.clone();
        damaged[at] = (byte) (damaged[at] ^ mask);
        try {
          ByteBuffer buffer = ByteBuffer.wrap(damaged, 0, mask == 0 ? at : value.length);
          schema.validate(buffer);
          assertThat(schema.toJson(buffer)).isNotEmpty();
        } catch (InvalidValueException e) {
          assertThat(e.getMessage()).doesNotContain("\n");
        }
      }
    }
  }
}
