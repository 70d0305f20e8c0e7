package dev.funes.broker.migration;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.funes.broker.SharedJson;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The argument table of a declared queue.
 *
 * @param values a string, boolean or integer as such, and any other value as its first token
 */
record StoredArguments(Map<String, Object> values) {

  /** Empty unless the text is a JSON object. The creator of a queue can set any attributes. */
  static Optional<StoredArguments> parse(String json) {
    try (JsonParser parser = SharedJson.FACTORY.createParser(json)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        return Optional.empty();
      }
      Map<String, Object> values = new HashMap<>();
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        String name = parser.currentName();
        JsonToken token = parser.nextToken();
        values.put(
            name,
            switch (token) {
              case VALUE_STRING -> parser.getText();
              case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
              case VALUE_NUMBER_INT -> parser.getNumberValue();
              default -> token;
            });
        parser.skipChildren();
      }
      return Optional.of(new StoredArguments(values));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  boolean has(String name) {
    return values.containsKey(name);
  }

  boolean is(String name, Object value) {
    return value.equals(values.get(name));
  }

  boolean isPositive(String name) {
    return values.get(name) instanceof Number number && number.doubleValue() > 0;
  }
}
