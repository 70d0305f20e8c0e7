package dev.funes.http.web;

import java.util.function.Function;

/**
 * One method on one path.
 *
 * @param path a segment in braces, such as {@code {topic}}, matches any one segment. A last segment
 *     such as {@code {file...}} matches the rest of the path
 * @param isPublic true if the route needs no credentials while security is on
 * @param errors makes the response to a rejected request
 */
public record HttpRoute(
    String method,
    String path,
    boolean isPublic,
    Handler handler,
    Function<HttpProblem, WebResponse.Full> errors) {
  /** Runs on a virtual thread and may block. It rejects a request by throwing. */
  public interface Handler {
    /**
     * Throws {@link HttpProblem} or {@link dev.funes.broker.BrokerException} to reject the request.
     */
    WebResponse handle(WebRequest request);
  }

  public static HttpRoute get(String path, Handler handler) {
    return new HttpRoute("GET", path, false, handler, HttpProblem::response);
  }

  public static HttpRoute post(String path, Handler handler) {
    return new HttpRoute("POST", path, false, handler, HttpProblem::response);
  }

  public static HttpRoute put(String path, Handler handler) {
    return new HttpRoute("PUT", path, false, handler, HttpProblem::response);
  }

  public static HttpRoute patch(String path, Handler handler) {
    return new HttpRoute("PATCH", path, false, handler, HttpProblem::response);
  }

  public static HttpRoute delete(String path, Handler handler) {
    return new HttpRoute("DELETE", path, false, handler, HttpProblem::response);
  }

  public HttpRoute asPublic() {
    return new HttpRoute(method, path, true, handler, errors);
  }

  public HttpRoute withErrors(Function<HttpProblem, WebResponse.Full> format) {
    return new HttpRoute(method, path, isPublic, handler, format);
  }
}
