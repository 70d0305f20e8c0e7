package dev.funes.cli.sql;

import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The type of one place in the column {@code json}, and the JSON from which DuckDB reads it.
 * Immutable.
 */
sealed interface SqlType {
  /** Takes another name for BLOB, which DuckDB cannot read from JSON. */
  String sql(String blob);

  void writeValue(Object value, StringBuilder out);

  /** Writes a tree of {@link JsonValues}. */
  default void write(@Nullable Object value, StringBuilder out) {
    if (value == null || value instanceof JsonValues.Unreadable) {
      out.append("null");
    } else {
      writeValue(value, out);
    }
  }

  /** Any value. */
  record Json() implements SqlType {
    @Override
    public String sql(String blob) {
      return "JSON";
    }

    /** DuckDB reads a fraction as a double here, so a longer one becomes a string. */
    @Override
    public void writeValue(Object value, StringBuilder out) {
      Object json = value instanceof DeclaredScalar declared ? declared.json() : value;
      boolean wouldRound =
          json instanceof BigDecimal number
              && number.scale() != 0
              && !NumberRange.fitsDouble(number);
      JsonValues.write(wouldRound ? json.toString() : json, out, (_, each) -> write(each, out));
    }
  }

  /** As VARCHAR, it also takes objects and arrays. */
  record Scalar(String name) implements SqlType {
    @Override
    public String sql(String blob) {
      return name.equals("BLOB") ? blob : name;
    }

    @Override
    public void writeValue(Object value, StringBuilder out) {
      switch (value) {
        case DeclaredScalar declared ->
            writeValue(
                declared.sql().equals("BLOB") && !name.equals("BLOB")
                    ? declared.json()
                    : declared.value(),
                out);
        case BigDecimal number -> {
          // In a string, no number passes through a double.
          boolean isShort = Math.abs((long) number.scale()) <= NumberRange.DIGITS_MAX;
          out.append('"').append(isShort ? number.toPlainString() : number.toString()).append('"');
        }
        case String text -> JsonValues.quote(text, out);
        default -> new Json().write(value, out);
      }
    }
  }

  /** Another value becomes NULL. */
  record ListOf(SqlType items) implements SqlType {
    @Override
    public String sql(String blob) {
      return items.sql(blob) + "[]";
    }

    @Override
    public void writeValue(Object value, StringBuilder out) {
      JsonValues.write(
          value instanceof List ? value : null, out, (_, each) -> items.write(each, out));
    }
  }

  /** An object with any keys. */
  record MapOf(SqlType values) implements SqlType {
    @Override
    public String sql(String blob) {
      return "MAP(VARCHAR," + values.sql(blob) + ")";
    }

    @Override
    public void writeValue(Object value, StringBuilder out) {
      JsonValues.write(value, out, (_, each) -> values.write(each, out));
    }
  }

  /** A field of a struct, with its name in SQL. */
  record Field(String name, SqlType type) {}

  /**
   * An object with known keys.
   *
   * @param fields by their keys in the values
   * @param rest takes the other keys, and values that are no objects; null if there are none
   */
  record Struct(Map<String, Field> fields, @Nullable Field rest) implements SqlType {
    @Override
    public String sql(String blob) {
      return Stream.concat(fields.values().stream(), Stream.ofNullable(rest))
          .map(field -> SqlText.name(field.name()) + " " + field.type().sql(blob))
          .collect(Collectors.joining(",", "STRUCT(", ")"));
    }

    @Override
    public void writeValue(Object value, StringBuilder out) {
      out.append('{');
      int start = out.length();
      if ((value instanceof JsonValues.DeclaredMap map ? map.entries() : value)
          instanceof Map<?, ?> object) {
        Map<Object, @Nullable Object> others = new LinkedHashMap<>();
        object.forEach((key, each) -> {
          Field field = fields.get(key);
          if (field == null) {
            others.put(key, each);
          } else {
            member(field, each, out, start);
          }
        });
        member(rest, others.isEmpty() ? null : others, out, start);
      } else {
        member(
            value instanceof List || !fields.containsKey(JsonShape.XML_TEXT)
                ? rest
                : fields.get(JsonShape.XML_TEXT),
            value,
            out,
            start);
      }
      out.append('}');
    }

    private static void member(
        @Nullable Field field, @Nullable Object value, StringBuilder out, int start) {
      if (field != null && value != null) {
        JsonValues.quote(field.name(), out.append(out.length() > start ? "," : ""));
        field.type().write(value, out.append(':'));
      }
    }
  }
}
