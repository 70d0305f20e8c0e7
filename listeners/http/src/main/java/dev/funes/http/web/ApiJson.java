package dev.funes.http.web;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.cfg.EnumFeature;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.type.LogicalType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.IntConsumer;

/** Reads and writes the JSON of the API. Enum constants are in lower case. Thread-safe. */
public final class ApiJson {
  private static final int TOKENS_MAX = 800_000;

  /** An estimate for a tree, which takes the most. */
  private static final int TOKEN_HEAP_BYTES = 64;

  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS)
          .enable(EnumFeature.WRITE_ENUMS_TO_LOWERCASE)
          .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .withCoercionConfig(
              LogicalType.Textual,
              text ->
                  text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                      .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                      .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
          .build();

  private ApiJson() {}

  public static byte[] write(Object value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Reads exactly one value. A missing field becomes null, or the default of a primitive type.
   *
   * @throws HttpProblem that names the field or position at fault
   */
  public static <T> T read(byte[] body, Class<T> type) {
    return read(body, type, _ -> {});
  }

  /** First reports the bytes of heap that the value will take to a consumer, which may throw. */
  static <T> T read(byte[] body, Class<T> type, IntConsumer reserve) {
    int tokens = checkSyntax(body);
    if (tokens > TOKENS_MAX) {
      throw new HttpProblem(
          413,
          "CONTENT_TOO_LARGE",
          "the body must have at most " + TOKENS_MAX + " JSON tokens",
          "body",
          TOKENS_MAX);
    }
    reserve.accept(tokens * TOKEN_HEAP_BYTES);
    try {
      T value = MAPPER.readValue(body, type);
      if (value == null) {
        throw JsonErrors.wrongType("body", type);
      }
      return value;
    } catch (JsonMappingException e) {
      throw JsonErrors.mapping(e);
    } catch (IOException | NumberFormatException e) {
      throw HttpProblem.invalid("body", "the body has a value that is out of range");
    }
  }

  /** Returns the number of tokens. */
  private static int checkSyntax(byte[] body) {
    try (JsonParser parser = MAPPER.createParser(body)) {
      try {
        JsonToken token = parser.nextToken();
        if (token == null) {
          throw HttpProblem.invalid("body", "the body is empty; expected JSON");
        }
        parser.finishToken();
        int tokens = 1;
        while (!parser.getParsingContext().inRoot() && parser.nextToken() != null) {
          tokens++;
          parser.finishToken();
        }
        if (parser.nextToken() != null) {
          throw JsonErrors.syntax(parser.currentTokenLocation(), "content after the first value");
        }
        return tokens;
      } catch (IOException e) {
        throw JsonErrors.syntax(parser, e);
      }
    } catch (IOException e) {
      throw HttpProblem.invalid("body", "the body is not valid JSON: it is not UTF-8 text");
    }
  }
}
