package dev.funes.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.function.Consumer;

/** Encodes a key that a user has typed: JSON, or a string without quotes. Thread-safe. */
public final class KeyEncoding {
  private static final int TEXT_BYTES_MAX = 64 << 10;

  private KeyEncoding() {}

  /**
   * Reads the text as JSON if that matches the schema, and otherwise as a string.
   *
   * @throws InvalidValueException if neither matches
   */
  public static byte[] encode(
      Schema schema, byte[] text, ValueDetails details, Consumer<String> warnings) {
    if (text.length > TEXT_BYTES_MAX) {
      throw new InvalidValueException("the key has more than " + TEXT_BYTES_MAX + " bytes");
    }
    try {
      // In a union, the text 42 may stand for a string.
      boolean isString =
          "string".equals(details.branches().get("")) && text.length > 0 && text[0] != '"';
      return schema.fromJson(isString ? quoted(text) : text, details, warnings);
    } catch (InvalidValueException asJson) {
      // A JSON Schema without a type accepts every string, so this would hide a wrong object.
      if (schema.type() == SchemaType.JSON && text.length > 0 && text[0] == '{') {
        throw asJson;
      }
      try {
        return schema.fromJson(quoted(text), details, warnings);
      } catch (InvalidValueException _) {
        throw asJson;
      }
    }
  }

  private static byte[] quoted(byte[] text) {
    var json = new ByteArrayOutputStream();
    json.write('"');
    for (byte each : text) {
      if (each >= 0 && each < ' ') {
        json.writeBytes("\\u%04x".formatted(each).getBytes(UTF_8));
        continue;
      }
      if (each == '"' || each == '\\') {
        json.write('\\');
      }
      json.write(each);
    }
    json.write('"');
    return json.toByteArray();
  }
}
