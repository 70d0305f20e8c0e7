package dev.funes.aws.sns;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.aws.api.AwsText;
import dev.funes.aws.api.CollectionShape;
import dev.funes.gateway.FilterPolicy;
import dev.funes.utf8.Utf8Text;
import java.util.List;

/** Parses the values of parameters and attributes. Throws InvalidParameter, naming them. */
final class SnsValues {
  static final CollectionShape ATTRIBUTES = CollectionShape.entries("Attributes", "key", "value");

  private SnsValues() {}

  static boolean bool(String name, String text) {
    if (!text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
      throw SnsErrors.invalid(name + " must be true or false, was " + AwsText.quoted(text));
    }
    return text.equalsIgnoreCase("true");
  }

  static String oneOf(String name, String text, String... allowed) {
    if (!List.of(allowed).contains(text)) {
      throw SnsErrors.invalid(
          "%s must be %s, was %s"
              .formatted(name, String.join(" or ", allowed), AwsText.quoted(text)));
    }
    return text;
  }

  static JsonNode object(String name, String json) {
    JsonNode parsed = FilterPolicy.read(json.getBytes(UTF_8));
    if (!parsed.isObject()) {
      throw SnsErrors.invalid(name + " must be a JSON object, was " + AwsText.quoted(json));
    }
    return parsed;
  }

  /** Returns the current text if the new one means the same, and otherwise the new one, compact. */
  static String json(String name, String text, String current) {
    JsonNode parsed = object(name, text);
    return parsed.equals(FilterPolicy.read(current.getBytes(UTF_8))) ? current : parsed.toString();
  }

  /** Removes the byte order mark and the white space that a file may have. */
  static String stripped(String text) {
    return Utf8Text.withoutMark(text).strip();
  }
}
