package dev.funes.schema.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.schema.InvalidValueException;
import dev.funes.schema.SafeText;
import dev.funes.schema.SchemaLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.Set;

/** Reads JSON text within the limits. Numbers keep their precision. Any thread may call it. */
public final class JsonInput {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNumberLength(SchemaLimits.NUMBER_CHARS_MAX)
                  .build())
          .build();

  /** A decimal zero has no sign, so only the identity of this node tells it apart. */
  private static final JsonNode NEGATIVE_ZERO = NODES.numberNode(new BigDecimal("0.0"));

  private JsonInput() {}

  public static JsonNode value(ByteBuffer value) {
    WorkBudget budget = WorkBudget.forValue(value.remaining());
    CharBuffer text;
    try {
      text = UTF_8.newDecoder().decode(value.slice());
    } catch (CharacterCodingException e) {
      throw new InvalidValueException("the value is not valid UTF-8");
    }
    int start = text.hasRemaining() && text.get(0) == 0xFEFF ? 1 : 0;
    return read(text.array(), start, text.limit() - start, false, budget);
  }

  /** Reads a schema, which may have comments. */
  public static JsonNode schema(String text) {
    return read(text.toCharArray(), 0, text.length(), true, WorkBudget.forSchema());
  }

  /** The text of a schema for clients, whose JSON parsers do not accept comments. */
  public static String withoutComments(String text) {
    try {
      read(text.toCharArray(), 0, text.length(), false, WorkBudget.forSchema());
      return text;
    } catch (InvalidValueException e) {
      return SchemaText.clean(schema(text).toString());
    }
  }

  /** Parses a number, and rejects one whose digits would take long to write out. */
  public static BigDecimal number(String text) {
    try {
      if (text.length() <= SchemaLimits.NUMBER_CHARS_MAX) {
        var number = new BigDecimal(text);
        if (Math.abs((long) number.scale()) <= SchemaLimits.NUMBER_CHARS_MAX) {
          return number;
        }
      }
    } catch (NumberFormatException e) {
      throw new InvalidValueException(SafeText.brief(text) + " is not a valid number");
    }
    throw new InvalidValueException(
        "the number has more than " + SchemaLimits.NUMBER_CHARS_MAX + " digits");
  }

  /** The integer in {@code node}, which must fit in {@code bits}. */
  public static long integer(JsonNode node, int bits, boolean signed) {
    if (!node.isNumber() || !node.canConvertToExactIntegral()) {
      throw expected("an integer", node);
    }
    BigInteger value = node.bigIntegerValue();
    if (signed ? value.bitLength() >= bits : value.signum() < 0 || value.bitLength() > bits) {
      throw expected((signed ? "a signed" : "an unsigned") + " integer of " + bits + " bits", node);
    }
    return value.longValue();
  }

  /** A number, or one of the strings that stand for the values that JSON lacks. */
  @SuppressWarnings("ReferenceEquality") // See NEGATIVE_ZERO.
  public static double floating(JsonNode node, boolean single) {
    if (node == NEGATIVE_ZERO) {
      return -0.0;
    }
    if (node.isTextual() && Set.of("NaN", "Infinity", "-Infinity").contains(node.asText())) {
      return Double.parseDouble(node.asText());
    }
    if (!node.isNumber()) {
      throw expected("a number", node);
    }
    double value = single ? node.floatValue() : node.doubleValue();
    if (Double.isInfinite(value)) {
      throw expected("a number in the range of a " + (single ? "float" : "double"), node);
    }
    return value;
  }

  public static boolean bool(JsonNode node) {
    if (!node.isBoolean()) {
      throw expected("true or false", node);
    }
    return node.booleanValue();
  }

  public static byte[] utf8(JsonNode node) {
    if (!node.isTextual()) {
      throw expected("a string", node);
    }
    if (!UTF_8.newEncoder().canEncode(node.asText())) {
      throw new InvalidValueException("the string has an unpaired surrogate character");
    }
    return node.asText().getBytes(UTF_8);
  }

  public static byte[] base64(JsonNode node) {
    if (!node.isTextual()) {
      throw expected("a base64 string", node);
    }
    try {
      return Base64.getDecoder().decode(node.asText().replace('-', '+').replace('_', '/'));
    } catch (IllegalArgumentException e) {
      throw expected("a base64 string", node);
    }
  }

  public static InvalidValueException expected(String what, JsonNode found) {
    String text =
        switch (found.getNodeType()) {
          case OBJECT -> "an object";
          case ARRAY -> "an array";
          case STRING -> '"' + SafeText.brief(found.asText()) + '"';
          default -> SafeText.brief(found.asText());
        };
    return new InvalidValueException("expected " + what + ", found " + text);
  }

  private static JsonNode read(
      char[] text, int start, int length, boolean comments, WorkBudget budget) {
    try (JsonParser parser = FACTORY.createParser(text, start, length)) {
      parser.configure(JsonParser.Feature.ALLOW_COMMENTS, comments);
      if (parser.nextToken() == null) {
        throw new InvalidValueException("invalid JSON: the text is empty");
      }
      JsonNode node = node(parser, 0, budget);
      if (parser.nextToken() != null) {
        throw new InvalidValueException("invalid JSON: more text follows the first value");
      }
      return node;
    } catch (JsonProcessingException e) {
      JsonLocation at = e.getLocation();
      String where =
          at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
      // The rest of these messages is advice about the settings of the library.
      String cause =
          SafeText.sentence(e.getOriginalMessage())
              .replaceFirst(
                  " \\((start marker|for \\w+ starting|not recognized).*|: enable `.*", "")
              .replaceFirst(", from `.*`", "");
      throw new InvalidValueException("invalid JSON" + where + ": " + cause);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static JsonNode node(JsonParser parser, int depth, WorkBudget budget) throws IOException {
    budget.item(depth);
    return switch (parser.currentToken()) {
      case START_OBJECT -> object(parser, depth, budget);
      case START_ARRAY -> array(parser, depth, budget);
      case VALUE_STRING -> NODES.textNode(parser.getText());
      case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
      case VALUE_NUMBER_FLOAT ->
          parser.getText().equals("-0.0")
              ? NEGATIVE_ZERO
              : NODES.numberNode(number(parser.getText()));
      case VALUE_NUMBER_INT ->
          switch (parser.getNumberType()) {
            case INT -> NODES.numberNode(parser.getIntValue());
            case LONG -> NODES.numberNode(parser.getLongValue());
            default -> NODES.numberNode(parser.getBigIntegerValue());
          };
      default -> NODES.nullNode();
    };
  }

  private static JsonNode object(JsonParser parser, int depth, WorkBudget budget)
      throws IOException {
    ObjectNode object = NODES.objectNode();
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String name = parser.currentName();
      parser.nextToken();
      try {
        // Consumers disagree about which of two values counts, so only one would be validated.
        if (object.replace(name, node(parser, depth + 1, budget)) != null) {
          throw new InvalidValueException("the field appears twice");
        }
      } catch (InvalidValueException e) {
        throw e.in(name);
      }
    }
    return object;
  }

  private static JsonNode array(JsonParser parser, int depth, WorkBudget budget)
      throws IOException {
    ArrayNode array = NODES.arrayNode();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      try {
        array.add(node(parser, depth + 1, budget));
      } catch (InvalidValueException e) {
        throw e.at(array.size());
      }
    }
    return array;
  }
}
