package dev.funes.http.web;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.InputCoercionException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import dev.funes.broker.BrokerException;
import dev.funes.broker.PrintableText;
import java.io.IOException;
import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes Jackson's errors in terms of the request, without Java names or quoted values. */
final class JsonErrors {
  private static final int FIELD_LENGTH_MAX = 200;
  private static final Set<Class<?>> INTEGERS =
      Set.of(int.class, Integer.class, long.class, Long.class, short.class, Short.class);

  private JsonErrors() {}

  static HttpProblem syntax(JsonParser parser, IOException failure) {
    String message = String.valueOf(failure.getMessage());
    JsonLocation location =
        failure instanceof JsonProcessingException json && json.getLocation() != null
            ? json.getLocation()
            : parser.currentLocation();
    if (message.startsWith("Duplicate field")) {
      String name = printable(String.valueOf(parser.getParsingContext().getCurrentName()));
      return HttpProblem.invalid(
          name, "field '%s' is given twice, at %s".formatted(name, position(location)));
    }
    if (failure instanceof StreamConstraintsException) {
      StreamReadConstraints limits = parser.streamReadConstraints();
      return HttpProblem.invalid(
          "body",
          "the body exceeds a limit at %s: %d levels of nesting, %d digits in a number or %d characters in a name"
              .formatted(
                  position(location),
                  limits.getMaxNestingDepth(),
                  limits.getMaxNumberLength(),
                  limits.getMaxNameLength()));
    }
    return syntax(location, cause(message));
  }

  static HttpProblem syntax(JsonLocation location, String cause) {
    return HttpProblem.invalid(
        "body", "the body is not valid JSON: %s at %s".formatted(cause, position(location)));
  }

  static HttpProblem mapping(JsonMappingException failure) {
    String field = field(failure);
    Throwable cause = failure.getCause();
    if (cause instanceof HttpProblem || cause instanceof BrokerException) {
      return HttpProblem.of(cause);
    }
    return switch (failure) {
      case UnrecognizedPropertyException unknown ->
          HttpProblem.invalid(
              field,
              "unknown field '%s'; allowed: %s"
                  .formatted(field, list(unknown.getKnownPropertyIds().stream().sorted())));
      case MismatchedInputException mismatch -> wrongType(field, mismatch.getTargetType());
      case InvalidDefinitionException _ -> HttpProblem.of(failure);
      default ->
          HttpProblem.invalid(
              field,
              field
                  + (cause instanceof InputCoercionException ? " is out of range" : " is invalid"));
    };
  }

  static HttpProblem wrongType(String field, @Nullable Class<?> type) {
    String subject = field.equals("body") ? "the body" : field;
    return HttpProblem.invalid(
        field, subject + (type == null ? " has the wrong type" : " must be " + describe(type)));
  }

  private static String describe(Class<?> type) {
    if (type == String.class) {
      return "a string";
    } else if (type == byte[].class) {
      return "a Base64 string";
    } else if (type == boolean.class || type == Boolean.class) {
      return "true or false";
    } else if (INTEGERS.contains(type)) {
      return "an integer";
    } else if (type.isPrimitive() || Number.class.isAssignableFrom(type)) {
      return "a number";
    } else if (type.isEnum()) {
      return "one of " + list(Stream.of(type.getEnumConstants())).toLowerCase(Locale.ROOT);
    }
    return type.isArray() || Collection.class.isAssignableFrom(type) ? "an array" : "an object";
  }

  private static String cause(String message) {
    if (message.contains("end-of-input")) {
      return "unexpected end";
    } else if (message.contains("UTF-")) {
      return "invalid UTF-8";
    } else if (message.contains("double-quote to start field name")) {
      return "expected a field name in double quotes";
    } else if (message.contains("CTRL-CHAR")) {
      return "unescaped control character";
    }
    return "unexpected character";
  }

  /** A path such as {@code records[2].key}. */
  private static String field(JsonMappingException failure) {
    StringBuilder path = new StringBuilder();
    for (JsonMappingException.Reference step : failure.getPath()) {
      if (step.getFieldName() == null) {
        path.append('[').append(step.getIndex()).append(']');
      } else {
        path.append(path.isEmpty() ? "" : ".").append(step.getFieldName());
      }
    }
    return path.isEmpty() ? "body" : printable(path.toString());
  }

  private static String position(JsonLocation location) {
    return "line %d, column %d".formatted(location.getLineNr(), location.getColumnNr());
  }

  private static String list(Stream<?> values) {
    return values.map(String::valueOf).collect(Collectors.joining(", "));
  }

  private static String printable(String name) {
    return PrintableText.of(name, FIELD_LENGTH_MAX);
  }
}
