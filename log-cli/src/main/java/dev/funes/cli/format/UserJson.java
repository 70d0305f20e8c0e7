package dev.funes.cli.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;

/** Opens JSON that a user supplies, and describes its syntax errors in our own words. */
public final class UserJson {
  private static final JsonFactory FACTORY = new JsonFactory();

  /** Jackson has no error codes. The first of these phrases in its message selects the cause. */
  private static final List<Map.Entry<String, String>> CAUSES =
      List.of(
          Map.entry("end-of-input", "unexpected end of input"),
          Map.entry("Invalid UTF-8", "a character is misplaced or the input is not UTF-8"),
          Map.entry("comment", "comments are not allowed"),
          Map.entry("to start field name", "expected a field name in double quotes"),
          Map.entry("expecting comma", "expected a comma or a closing bracket"),
          Map.entry("expecting a colon", "expected a colon after the field name"),
          Map.entry(
              "Illegal unquoted character", "a string has a raw line break or control character"),
          Map.entry("escape", "a string has an invalid escape; write a backslash as \\\\"),
          Map.entry("Non-standard token", "NaN and Infinity are not JSON numbers"),
          Map.entry("'`'", "remove the Markdown code fence"),
          Map.entry("numeric value", "a number is malformed"),
          Map.entry("close marker", "a closing bracket does not match"),
          Map.entry("Unrecognized token", "text must be in double quotes"));

  private UserJson() {}

  /** Jackson reads UTF-8, UTF-16 and UTF-32, with or without a byte order mark. */
  public static JsonParser open(InputStream in) throws IOException {
    return FACTORY.createParser(in);
  }

  /**
   * Describes a top-level value that is not an object; the fields are those that it should have.
   */
  public static String notAnObject(JsonParser json, String fields) {
    return "expected a JSON object with "
        + fields
        + (json.currentToken() == JsonToken.START_ARRAY
            ? ", not an array; jq -c '.[]' unpacks one"
            : "");
  }

  /** Describes an error of the parser; the line is where the current top-level value starts. */
  public static BadInputException explain(
      JsonProcessingException failure, JsonParser json, long line) {
    String message = String.valueOf(failure.getOriginalMessage());
    boolean unfinished = message.contains("end-of-input");
    return new BadInputException(
        unfinished ? line : Math.max(line, json.currentLocation().getLineNr()),
        failure instanceof StreamConstraintsException
            ? limits(json.streamReadConstraints())
            : syntax(message));
  }

  /** For a {@link java.io.CharConversionException}, which Jackson throws for binary input. */
  public static BadInputException notText(long line) {
    return new BadInputException(Math.max(1, line), "the input is not text; save it as UTF-8");
  }

  private static String syntax(String message) {
    if (message.startsWith("Duplicate field")) {
      return "the field"
          + message.substring("Duplicate field".length()).lines().findFirst().orElse("")
          + " appears twice";
    }
    return "invalid JSON: "
        + CAUSES.stream()
            .filter(cause -> message.contains(cause.getKey()))
            .map(Map.Entry::getValue)
            .findFirst()
            .orElse("unexpected character");
  }

  private static String limits(StreamReadConstraints limits) {
    return "the JSON exceeds a limit: %d characters in a string, %d in a field name, %d in a number, or %d levels of nesting"
        .formatted(
            limits.getMaxStringLength(),
            limits.getMaxNameLength(),
            limits.getMaxNumberLength(),
            limits.getMaxNestingDepth());
  }
}
