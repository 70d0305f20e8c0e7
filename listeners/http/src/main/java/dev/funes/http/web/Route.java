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
public record Route(
    String method,
    String path,
    boolean isPublic,
    Handler handler,
    Function<Problem, Response.Full> errors) {
  /** Runs on a virtual thread and may block. It rejects a request by throwing. */
  public interface Handler {
    /** Throws {@link Problem} or {@link dev.funes.broker.BrokerException} to reject the request. */
    Response handle(Request request);
  }

  public static Route get(String path, Handler handler) {
    return new Route("GET", path, false, handler, Problem::response);
  }

  public static Route post(String path, Handler handler) {
    return new Route("POST", path, false, handler, Problem::response);
  }

  public static Route put(String path, Handler handler) {
    return new Route("PUT", path, false, handler, Problem::response);
  }

  public static Route patch(String path, Handler handler) {
    return new Route("PATCH", path, false, handler, Problem::response);
  }

  public static Route delete(String path, Handler handler) {
    return new Route("DELETE", path, false, handler, Problem::response);
  }

  public Route asPublic() {
    return new Route(method, path, true, handler, errors);
  }

  public Route withErrors(Function<Problem, Response.Full> format) {
    return new Route(method, path, isPublic, handler, format);
  }
}
