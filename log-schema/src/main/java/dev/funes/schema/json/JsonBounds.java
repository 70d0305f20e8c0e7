package dev.funes.schema.json;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Compares the keywords of two JSON Schemas that have no subschemas. */
final class JsonBounds {
  private JsonBounds() {}

  /** The keywords with which the reader rejects some values of {@code type} that the writer has. */
  static List<String> stricter(JsonShape reader, JsonShape writer, String type) {
    List<String> stricter = new ArrayList<>();
    switch (type) {
      case "integer", "fraction" -> {
        range(reader, writer, "minimum", "exclusiveMinimum", 1, stricter);
        range(reader, writer, "maximum", "exclusiveMaximum", -1, stricter);
        BigDecimal step =
            writer.has("multipleOf")
                ? writer.get("multipleOf").decimalValue()
                : type.equals("integer") ? BigDecimal.ONE : null;
        if (reader.has("multipleOf")
            && (step == null
                || step.remainder(reader.get("multipleOf").decimalValue()).signum() != 0)) {
          stricter.add("multipleOf");
        }
      }
      case "string" -> {
        counts(reader, writer, "Length", stricter);
        if (reader.has("pattern") && !reader.get("pattern").equals(writer.get("pattern"))) {
          stricter.add("pattern");
        }
      }
      case "array" -> {
        counts(reader, writer, "Items", stricter);
        if (reader.get("uniqueItems").asBoolean() && !writer.get("uniqueItems").asBoolean()) {
          stricter.add("uniqueItems");
        }
      }
      case "object" -> counts(reader, writer, "Properties", stricter);
      default -> {}
    }
    return stricter;
  }

  private static void counts(
      JsonShape reader, JsonShape writer, String unit, List<String> stricter) {
    if (reader.get("min" + unit).asDouble(0) > writer.get("min" + unit).asDouble(0)) {
      stricter.add("min" + unit);
    }
    if (reader.get("max" + unit).asDouble(Double.MAX_VALUE)
        < writer.get("max" + unit).asDouble(Double.MAX_VALUE)) {
      stricter.add("max" + unit);
    }
  }

  private static void range(
      JsonShape reader,
      JsonShape writer,
      String closed,
      String open,
      int sign,
      List<String> stricter) {
    for (String ours : List.of(closed, open)) {
      boolean implied = !reader.get(ours).isNumber();
      for (String theirs : List.of(closed, open)) {
        if (!implied && writer.get(theirs).isNumber()) {
          int compared =
              writer.get(theirs).decimalValue().compareTo(reader.get(ours).decimalValue());
          int order = sign * Integer.signum(compared);
          implied =
              order > 0
                  || (order == 0 && (isOpen(writer, theirs, open) || !isOpen(reader, ours, open)));
        }
      }
      if (!implied) {
        stricter.add(ours);
      }
    }
  }

  /** In draft 4, the exclusive keyword is a flag of the inclusive one. */
  private static boolean isOpen(JsonShape shape, String keyword, String open) {
    return keyword.equals(open)
        || Objects.requireNonNull(shape.schema()).getSchemaNode().path(open).booleanValue();
  }
}
