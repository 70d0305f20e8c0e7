package dev.funes.http.registry;

import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.WebRequest;
import java.util.List;

/** Parses the path and the query. Every method throws {@link HttpProblem}. */
final class RegistryParameters {
  /** The broker's number for the latest version. */
  static final int LATEST = 0;

  private RegistryParameters() {}

  /** The prefix {@code :.:} names the default context. */
  static String subject(WebRequest request) {
    return request.path("subject").replaceFirst("^:\\.:", "");
  }

  static int version(WebRequest request) {
    String text = request.path("version");
    if (text.equalsIgnoreCase("latest") || text.equals("-1")) {
      return LATEST;
    }
    return (int) WebRequest.number("version", text, 1, Integer.MAX_VALUE);
  }

  /** Python clients send {@code True} and {@code False}. */
  static boolean flag(WebRequest request, String name) {
    String text = request.query(name).orElse("false");
    return text.equalsIgnoreCase("true")
        || (!text.equalsIgnoreCase("false") && request.queryFlag(name));
  }

  static boolean deleted(WebRequest request) {
    return flag(request, "deleted") || flag(request, "deletedOnly");
  }

  static boolean serialized(WebRequest request) {
    return request.query("format").orElse("").equalsIgnoreCase("serialized");
  }

  /** The prefix {@code :*:} selects all contexts, and Funes has only the default one. */
  static String subjectPrefix(WebRequest request) {
    return request.query("subjectPrefix").orElse("").replaceFirst("^:[*.]:", "");
  }

  static long offset(WebRequest request) {
    return request.queryLong("offset", 0, Integer.MAX_VALUE, 0);
  }

  /** A negative limit means none. */
  static long limit(WebRequest request) {
    long limit = request.queryLong("limit", Integer.MIN_VALUE, Integer.MAX_VALUE, -1);
    return limit < 0 ? Integer.MAX_VALUE : limit;
  }

  static <T> List<T> page(WebRequest request, List<T> items) {
    return items.stream().skip(offset(request)).limit(limit(request)).toList();
  }
}
