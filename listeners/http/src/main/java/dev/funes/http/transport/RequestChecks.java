package dev.funes.http.transport;

import dev.funes.http.web.HttpProblem;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the errors in the request line and the headers that do not depend on the route. */
final class RequestChecks {
  private RequestChecks() {}

  /** Returns null if the request is valid. Messages quote no input, which may hold a secret. */
  static @Nullable HttpProblem problem(HttpRequest request) {
    Throwable failure = request.decoderResult().cause();
    if (failure instanceof TooLongHttpLineException) {
      return tooLong(414, "URI_TOO_LONG", "the request line", HttpLimits.LINE_BYTES_MAX);
    }
    if (failure instanceof TooLongHttpHeaderException) {
      return tooLong(431, "HEADERS_TOO_LARGE", "the headers", HttpLimits.HEADER_BYTES_MAX);
    }
    if (failure != null) {
      return HttpProblem.invalid(
          "",
          "the request line or a header is not valid HTTP/1.1; lines end with CRLF, and a space in a URL is %20");
    }
    HttpVersion version = request.protocolVersion();
    if (!version.equals(HttpVersion.HTTP_1_1) && !version.equals(HttpVersion.HTTP_1_0)) {
      return new HttpProblem(
          505, "VERSION_NOT_SUPPORTED", "this port serves HTTP/1.1 and 1.0", "", 0);
    }
    HttpHeaders headers = request.headers();
    int hosts = headers.getAll("Host").size();
    if (hosts > 1 || (hosts == 0 && version.equals(HttpVersion.HTTP_1_1))) {
      return HttpProblem.invalid("Host", "the request must have one Host header");
    }
    if (!isAbsentOr(headers, "Transfer-Encoding", "chunked")) {
      return unsupported(
          501, "NOT_IMPLEMENTED", "Transfer-Encoding", "use chunked or Content-Length");
    }
    if (!isAbsentOr(headers, "Content-Encoding", "identity")) {
      return unsupported(
              415, "UNSUPPORTED_MEDIA_TYPE", "Content-Encoding", "send the body uncompressed")
          .withHeader("Accept-Encoding", "identity");
    }
    if (!isAbsentOr(headers, "Expect", "100-continue")) {
      return unsupported(417, "EXPECTATION_FAILED", "Expect", "use 100-continue");
    }
    return null;
  }

  static HttpProblem timeout(String part, Duration limit) {
    return new HttpProblem(
        408,
        "REQUEST_TIMEOUT",
        "%s did not arrive within %d seconds".formatted(part, limit.toSeconds()),
        "",
        0);
  }

  private static boolean isAbsentOr(HttpHeaders headers, String name, String value) {
    List<String> values = headers.getAll(name);
    return values.isEmpty() || (values.size() == 1 && values.getFirst().equalsIgnoreCase(value));
  }

  private static HttpProblem tooLong(int status, String code, String part, int bytesMax) {
    return new HttpProblem(
        status, code, part + " must have at most " + bytesMax + " bytes", "", bytesMax);
  }

  private static HttpProblem unsupported(int status, String code, String header, String hint) {
    return new HttpProblem(
        status, code, "this " + header + " is not supported; " + hint, header, 0);
  }
}
