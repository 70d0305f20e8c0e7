package dev.funes.http.management;

import static dev.funes.http.management.ManagementRoutes.object;

import dev.funes.broker.ErrorCode;
import dev.funes.gateway.GatewayException;
import dev.funes.http.web.ApiJson;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.WebResponse;
import java.util.Locale;

/** Gives errors the statuses and the format of RabbitMQ. */
final class ManagementErrors {
  private static final String NO_OBJECT = "NO_OBJECT";

  private ManagementErrors() {}

  /** Clients compare the text of this error. */
  static HttpProblem notFound() {
    return new HttpProblem(404, NO_OBJECT, "Not Found", "", 0);
  }

  static HttpProblem of(GatewayException failure) {
    int status =
        switch (failure.kind()) {
          case NOT_FOUND -> 404;
          case ACCESS_DENIED, UNAUTHENTICATED -> 401;
          case UNAVAILABLE -> 503;
          case INTERNAL -> 500;
          default -> 400;
        };
    return new HttpProblem(status, failure.kind().name(), failure.getMessage(), "", 0);
  }

  static WebResponse.Full response(HttpProblem problem) {
    int status = problem.code().equals(ErrorCode.PERMISSION_DENIED.name()) ? 401 : problem.status();
    String error =
        switch (status) {
          case 400 -> "bad_request";
          case 401 -> "not_authorised";
          case 404 -> problem.code().equals(NO_OBJECT) ? "Object Not Found" : "not_found";
          default -> problem.code().toLowerCase(Locale.ROOT);
        };
    byte[] body = ApiJson.write(object().put("error", error).put("reason", problem.detail()));
    return new WebResponse.Full(status, problem.headers(), body)
        .withHeader("Content-Type", "application/json");
  }
}
