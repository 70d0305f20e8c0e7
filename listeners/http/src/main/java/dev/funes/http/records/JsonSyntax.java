package dev.funes.http.records;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.http.web.HttpProblem;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Checks that a text is one JSON value, without building it. Names may repeat. Thread-safe. */
final class JsonSyntax {
  static final int DEPTH_MAX = 1_000;

  private static final JsonFactory PARSERS =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(DEPTH_MAX)
                  .maxNumberLength(Integer.MAX_VALUE)
                  .maxNameLength(Integer.MAX_VALUE)
                  .build())
          .build();

  private JsonSyntax() {}

  /**
   * Throws a {@link HttpProblem} that names the position of the first error.
   *
   * @param firstLine the line of the body on which the text begins
   * @return the number of objects in the value
   */
  static int check(String text, int firstLine) {
    if (text.isBlank()) {
      throw HttpProblem.invalid("body", "the body is empty; expected JSON");
    }
    try (JsonParser parser = PARSERS.createParser(text)) {
      int objects = 0;
      do {
        objects += parser.nextToken() == JsonToken.START_OBJECT ? 1 : 0;
      } while (!parser.getParsingContext().inRoot());
      if (parser.nextToken() != null) {
        throw invalid(
            "a second value (to send one per line, use application/x-ndjson)",
            parser.currentTokenLocation(),
            firstLine);
      }
      return objects;
    } catch (StreamConstraintsException e) {
      String message = "the JSON has more than " + DEPTH_MAX + " levels of nesting";
      throw HttpProblem.of(
          BrokerErrors.overLimit(ErrorCode.LIMIT_EXCEEDED, "body", message, DEPTH_MAX));
    } catch (JsonProcessingException e) {
      throw invalid(cause(e.getOriginalMessage()), e.getLocation(), firstLine);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Jackson's own messages name Java classes and quote the input. */
  private static String cause(String message) {
    if (message.contains("end-of-input")) {
      return "unexpected end";
    } else if (message.contains("comment")) {
      return "a comment";
    } else if (message.startsWith("Non-standard token")) {
      return "NaN or Infinity";
    } else if (message.contains("double-quote to start field name")) {
      return "expected a field name in double quotes";
    } else if (message.startsWith("Unrecognized token")) {
      return "text without double quotes";
    }
    return "unexpected character";
  }

  private static HttpProblem invalid(String cause, JsonLocation at, int firstLine) {
    return HttpProblem.invalid(
        "body",
        "the body is not valid JSON: %s at line %d, column %d"
            .formatted(cause, firstLine - 1 + at.getLineNr(), at.getColumnNr()));
  }
}
