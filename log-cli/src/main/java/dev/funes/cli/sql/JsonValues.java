package dev.funes.cli.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import dev.funes.schema.TypedValue;
import dev.funes.schema.ValueType;
import dev.funes.utf8.Utf8Text;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes JSON without rounding. A tree consists of maps, lists, strings, booleans, {@link
 * BigDecimal}, {@link Unreadable} and null. With a schema, it also has {@link DeclaredScalar} and
 * {@link DeclaredMap}. Thread-safe.
 */
final class JsonValues {
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .disable(JsonFactory.Feature.CHARSET_DETECTION)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxStringLength(Integer.MAX_VALUE)
                  .maxNumberLength(Integer.MAX_VALUE)
                  .maxNestingDepth(200)
                  .build())
          .build();

  private static final int NUMBER_CHARS_MAX = 1_000;

  /** A scalar that SQL cannot read, such as NaN. */
  enum Unreadable {
    VALUE
  }

  /** An object that its schema declares as a map. */
  record DeclaredMap(Map<?, ?> entries) {}

  private JsonValues() {}

  /** Converts a typed tree of a schema. Of a top-level object, it keeps only the wanted fields. */
  static @Nullable Object ofDecoded(@Nullable Object node, Predicate<String> wanted) {
    return switch (node) {
      case TypedValue(ValueType type, Object value) -> {
        Object json = requireNonNull(ofDecoded(value, _ -> true));
        yield type instanceof ValueType.MapOf
            ? new DeclaredMap((Map<?, ?>) json)
            : DeclaredScalar.of(type, json);
      }
      case Map<?, ?> all -> {
        Map<Object, @Nullable Object> fields = new LinkedHashMap<>();
        all.forEach((name, value) -> {
          if (wanted.test((String) name)) {
            fields.put(name, ofDecoded(value, _ -> true));
          }
        });
        yield fields;
      }
      case List<?> all -> {
        List<@Nullable Object> items = new ArrayList<>();
        all.forEach(item -> items.add(ofDecoded(item, _ -> true)));
        yield items;
      }
      case Long number -> BigDecimal.valueOf(number);
      case Double number ->
          Double.isFinite(number) ? BigDecimal.valueOf(number) : number.toString();
      case null, default -> node;
    };
  }

  /** Parses one document. Of a top-level object, it keeps only the wanted fields. */
  static @Nullable Object read(byte[] bytes, Predicate<String> wanted) throws IOException {
    int start = Utf8Text.markLength(bytes, 0, bytes.length);
    try (JsonParser in = JSON.createParser(bytes, start, bytes.length - start)) {
      if (in.nextToken() == null) {
        throw new IOException("the value is empty");
      }
      Object value = value(in, wanted);
      if (in.nextToken() != null) {
        throw new IOException("the value has several JSON documents");
      }
      return value;
    } catch (JsonProcessingException e) {
      throw new IOException("the value is not JSON, or exceeds a limit of the parser", e);
    }
  }

  private static @Nullable Object value(JsonParser in, Predicate<String> wanted)
      throws IOException {
    return switch (in.currentToken()) {
      case START_OBJECT -> {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
          in.nextToken();
          if (wanted.test(name)) {
            fields.put(
                isWellFormed(name) ? name : new String(name.getBytes(UTF_8), UTF_8),
                value(in, _ -> true));
          } else {
            in.skipChildren();
          }
        }
        yield fields;
      }
      case START_ARRAY -> {
        List<@Nullable Object> items = new ArrayList<>();
        while (in.nextToken() != JsonToken.END_ARRAY) {
          items.add(value(in, _ -> true));
        }
        yield items;
      }
      case VALUE_STRING -> isWellFormed(in.getText()) ? in.getText() : Unreadable.VALUE;
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(in);
      case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
      default -> null;
    };
  }

  private static Object number(JsonParser in) throws IOException {
    try {
      return in.getTextLength() > NUMBER_CHARS_MAX
          ? Unreadable.VALUE
          : new BigDecimal(in.getTextCharacters(), in.getTextOffset(), in.getTextLength());
    } catch (NumberFormatException _) {
      return Unreadable.VALUE;
    }
  }

  private static boolean isWellFormed(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        return UTF_8.newEncoder().canEncode(text);
      }
    }
    return true;
  }

  /** Writes one item of an array, whose name is empty, or one field of an object. */
  interface MemberWriter {
    void write(String name, @Nullable Object value);
  }

  static String toJson(@Nullable Object value) {
    StringBuilder out = new StringBuilder();
    write(value, out);
    return out.toString();
  }

  static void write(@Nullable Object value, StringBuilder out) {
    write(value, out, (_, member) -> write(member, out));
  }

  static void write(@Nullable Object value, StringBuilder out, MemberWriter members) {
    String separator = "";
    switch (value) {
      case Map<?, ?> fields -> {
        out.append('{');
        for (var field : fields.entrySet()) {
          quote((String) field.getKey(), out.append(separator));
          out.append(':');
          members.write((String) field.getKey(), field.getValue());
          separator = ",";
        }
        out.append('}');
      }
      case List<?> items -> {
        out.append('[');
        for (Object item : items) {
          out.append(separator);
          members.write("", item);
          separator = ",";
        }
        out.append(']');
      }
      case String text -> quote(text, out);
      case Unreadable _ -> out.append("null");
      case DeclaredMap map -> write(map.entries(), out, members);
      case null, default -> out.append(value);
    }
  }

  static void quote(String text, StringBuilder out) {
    JsonStringEncoder.getInstance().quoteAsString(text, out.append('"'));
    out.append('"');
  }
}
