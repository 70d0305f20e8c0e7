package dev.funes.http.web;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the input of a request. Every method throws {@link HttpProblem}. */
public final class InputChecks {
  private InputChecks() {}

  public static <T> T required(String field, @Nullable T value) {
    if (value == null) {
      throw HttpProblem.invalid(field, field + " is required");
    }
    return value;
  }

  public static long atLeast(String field, long min, @Nullable Long value) {
    long given = required(field, value);
    if (given < min) {
      throw HttpProblem.invalid(
          field, "%s must be %d or more, was %d".formatted(field, min, given));
    }
    return given;
  }

  public static void requireCount(String field, List<?> items, int max) {
    if (items.isEmpty() || items.size() > max) {
      throw HttpProblem.invalid(
          field, "%s must have 1 to %d entries, has %d".formatted(field, max, items.size()));
    }
  }

  /** Rejects a body, because it could ask for something, such as a dry run, that is not done. */
  public static void requireNoBody(WebRequest request) {
    String body = new String(request.body(), StandardCharsets.UTF_8).strip();
    if (!body.isEmpty() && !body.equals("{}")) {
      throw HttpProblem.invalid("body", "this request must not have a body");
    }
  }

  public static void requireAtMostOne(WebRequest request, String... parameters) {
    List<String> given =
        Stream.of(parameters).filter(name -> request.query(name).isPresent()).toList();
    if (given.size() > 1) {
      throw HttpProblem.invalid(given.get(1), String.join(" and ", given) + " cannot be combined");
    }
  }

  public static Optional<String> oneOf(
      WebRequest request, String parameter, Collection<String> allowed) {
    Optional<String> value = request.query(parameter);
    if (value.isPresent() && !allowed.contains(value.get())) {
      throw HttpProblem.invalid(
          parameter,
          "%s must be one of %s".formatted(parameter, String.join(", ", new TreeSet<>(allowed))));
    }
    return value;
  }

  /** Parses a query parameter that is 0 or more. */
  public static Optional<Long> natural(WebRequest request, String parameter) {
    return request
        .query(parameter)
        .map(text -> WebRequest.number(parameter, text, 0, Long.MAX_VALUE));
  }

  public static int nodeId(String text) {
    return (int) WebRequest.number("node", text, 1, Integer.MAX_VALUE);
  }
}
