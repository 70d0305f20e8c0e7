package dev.funes.schema.common;

import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.funes.schema.LimitException;
import dev.funes.schema.Schema;
import dev.funes.schema.SchemaLimits;
import java.io.IOException;
import java.io.Writer;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes decoded values as JSON, and converts between their trees. Any thread may call it. */
public final class JsonOutput {
  private static final JsonMapper MAPPER =
      JsonMapper.builder().enable(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN).build();

  private JsonOutput() {}

  public static String write(@Nullable Object tree) {
    var out = new LimitedWriter();
    try {
      MAPPER.writeValue(out, tree);
    } catch (IOException e) {
      throw new LimitException(
          "the JSON form is longer than " + SchemaLimits.JSON_CHARS_MAX + " characters");
    }
    return out.text.toString();
  }

  /** A text that is equal for equal values, whatever their order of keys and form of numbers. */
  public static String canonical(JsonNode node) {
    var text = new StringBuilder();
    canonical(node, text);
    return text.toString();
  }

  private static void canonical(JsonNode node, StringBuilder text) {
    String separator = "";
    if (node.isObject()) {
      text.append('{');
      for (var field : node.propertyStream().sorted(Map.Entry.comparingByKey()).toList()) {
        text.append(separator).append(TextNode.valueOf(field.getKey())).append(':');
        canonical(field.getValue(), text);
        separator = ",";
      }
      text.append('}');
    } else if (node.isArray()) {
      text.append('[');
      for (JsonNode item : node) {
        canonical(item, text.append(separator));
        separator = ",";
      }
      text.append(']');
    } else if (node.isNumber()) {
      BigDecimal number = node.decimalValue().stripTrailingZeros();
      text.append(Math.abs(number.scale()) < 20 ? number.toPlainString() : number.toString());
    } else {
      text.append(node);
    }
  }

  public static String canonicalObject(String json) {
    JsonNode node = JsonInput.schema(json);
    if (!node.isObject()) {
      throw JsonInput.expected("an object", node);
    }
    return canonical(node);
  }

  /** The tree that {@link Schema#decode} returns. */
  public static @Nullable Object tree(JsonNode node) {
    if (node.isObject()) {
      Map<String, @Nullable Object> fields = new LinkedHashMap<>();
      node.properties().forEach(field -> fields.put(field.getKey(), tree(field.getValue())));
      return fields;
    } else if (node.isArray()) {
      List<@Nullable Object> items = new ArrayList<>(node.size());
      node.forEach(item -> items.add(tree(item)));
      return items;
    } else if (node.isIntegralNumber()) {
      return integer(node.decimalValue());
    } else if (node.isNumber()) {
      return node.doubleValue();
    } else if (node.isBoolean()) {
      return node.booleanValue();
    }
    return node.textValue();
  }

  /** An integer as a {@code Long} if it fits. */
  public static Object integer(BigDecimal value) {
    return value.toBigInteger().bitLength() < Long.SIZE ? Long.valueOf(value.longValue()) : value;
  }

  /** The double with the same shortest decimal form, so that 0.1f equals 0.1 in a filter. */
  public static Double widen(float value) {
    return Double.valueOf(Float.toString(value));
  }

  private static final class LimitedWriter extends Writer {
    private final StringBuilder text = new StringBuilder();

    @Override
    public void write(char[] chars, int offset, int length) throws IOException {
      if (text.length() + length > SchemaLimits.JSON_CHARS_MAX) {
        throw new IOException("too long");
      }
      text.append(chars, offset, length);
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }
}
