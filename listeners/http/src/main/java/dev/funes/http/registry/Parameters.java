package dev.funes.http.registry;

import dev.funes.http.web.Problem;
import dev.funes.http.web.Request;
import java.util.List;

/** Parses the path and the query. Every method throws {@link Problem}. */
final class Parameters {
  /** The broker's number for the latest version. */
  static final int LATEST = 0;

  private Parameters() {}

  static int version(Request request) {
    String text = request.path("version");
    if (text.equalsIgnoreCase("latest") || text.equals("-1")) {
      return LATEST;
    }
    return (int) Request.number("version", text, 1, Integer.MAX_VALUE);
  }

  /** Python clients send {@code True} and {@code False}. */
  static boolean flag(Request request, String name) {
    String text = request.query(name).orElse("false");
    return text.equalsIgnoreCase("true")
        || (!text.equalsIgnoreCase("false") && request.queryFlag(name));
  }

  static boolean deleted(Request request) {
    return flag(request, "deleted") || flag(request, "deletedOnly");
  }

  static boolean serialized(Request request) {
    return request.query("format").orElse("").equalsIgnoreCase("serialized");
  }

  /** The prefix {@code :*:} selects all contexts, and Funes has only the default one. */
  static String subjectPrefix(Request request) {
    return request.query("subjectPrefix").orElse("").replaceFirst("^:[*.]:", "");
  }

  static long offset(Request request) {
    return request.queryLong("offset", 0, Integer.MAX_VALUE, 0);
  }

  /** A negative limit means none. */
  static long limit(Request request) {
    long limit = request.queryLong("limit", Integer.MIN_VALUE, Integer.MAX_VALUE, -1);
    return limit < 0 ? Integer.MAX_VALUE : limit;
  }

  static <T> List<T> page(Request request, List<T> items) {
    return items.stream().skip(offset(request)).limit(limit(request)).toList();
  }
}
