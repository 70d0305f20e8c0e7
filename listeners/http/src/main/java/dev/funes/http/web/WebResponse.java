package dev.funes.http.web;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/** What a route returns. */
public sealed interface WebResponse {
  /** The only header that may occur more than once. Each line of its value is one header. */
  String SET_COOKIE = "Set-Cookie";

  /** A response whose body is complete. */
  @SuppressWarnings(
      "ArrayRecordComponent") // The body is not copied, and responses are not compared.
  record Full(int status, Map<String, String> headers, byte[] body) implements WebResponse {
    public Full withHeader(String name, String value) {
      Map<String, String> more = new LinkedHashMap<>(headers);
      more.put(name, value);
      return new Full(status, more, body);
    }

    public Full withCookie(String cookie) {
      String earlier = headers.get(SET_COOKIE);
      return withHeader(SET_COOKIE, earlier == null ? cookie : earlier + "\n" + cookie);
    }
  }

  /**
   * A stream of server-sent events. The source runs on the request's virtual thread, and the stream
   * ends when it returns. If it throws, the last event is {@code problem}, with a problem document.
   */
  record Events(Consumer<EventStream> source) implements WebResponse {}

  static Full of(int status, String contentType, byte[] body) {
    return new Full(status, Map.of("Content-Type", contentType), body);
  }

  static Full json(Object value) {
    return json(200, value);
  }

  static Full json(int status, Object value) {
    return of(status, "application/json", ApiJson.write(value));
  }

  static Full noContent() {
    return new Full(204, Map.of(), new byte[0]);
  }
}
