package dev.funes.http.registry;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.funes.http.web.ApiJson;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.WebResponse;
import java.util.Map;

/** Converts problems to Confluent's errors. The first three digits of a code are its status. */
final class RegistryErrors {
  static final String NO_COMPATIBILITY = "NO_COMPATIBILITY";
  static final String NO_MODE = "NO_MODE";
  static final String UNKNOWN_MODE = "UNKNOWN_MODE";
  static final String NOT_SUPPORTED = "NOT_SUPPORTED";

  /** The codes of invalid input, by the field at fault. */
  private static final Map<String, Integer> INVALID =
      Map.of(
          "schema",
          42201,
          "schemaType",
          42201,
          "references",
          42201,
          "version",
          42202,
          "compatibility",
          42203,
          "mode",
          42205,
          "id",
          42205,
          "subject",
          42208);

  private record Body(@JsonProperty("error_code") int errorCode, String message) {}

  private RegistryErrors() {}

  static HttpProblem notSupported(String field, String detail) {
    return new HttpProblem(422, NOT_SUPPORTED, detail, field, 0);
  }

  static WebResponse.Full response(HttpProblem problem) {
    int code = code(problem);
    // The statuses 503 and 504 are kept, because they tell a client whether the change may have
    // been made.
    int status = problem.status() > 500 ? problem.status() : code < 1_000 ? code : code / 100;
    return new WebResponse.Full(
            status, problem.headers(), ApiJson.write(new Body(code, problem.detail())))
        .withHeader("Content-Type", RegistryRoutes.MEDIA_TYPE);
  }

  private static int code(HttpProblem problem) {
    boolean isVersion = problem.field().equals("version");
    return switch (problem.code()) {
      case "UNAUTHENTICATED" -> 40101;
      case "PERMISSION_DENIED" -> 40301;
      case "UNKNOWN_SUBJECT" -> 40401;
      case "UNKNOWN_SCHEMA_VERSION" -> 40402;
      case "UNKNOWN_SCHEMA" -> 40403;
      case "SCHEMA_SOFT_DELETED" -> isVersion ? 40406 : 40404;
      case "SCHEMA_NOT_SOFT_DELETED" -> isVersion ? 40407 : 40405;
      case NO_COMPATIBILITY -> 40408;
      case NO_MODE -> 40409;
      case UNKNOWN_MODE -> 42204;
      case "INVALID_SCHEMA" -> 42201;
      case NOT_SUPPORTED -> problem.field().endsWith("Set") ? 42210 : 42205;
      case "SCHEMA_IN_USE" -> 42206;
      case "INVALID_ARGUMENT" -> INVALID.getOrDefault(problem.field(), 400);
      case "LIMIT_EXCEEDED" -> INVALID.getOrDefault(problem.field(), 422);
      case "INTERNAL" -> 50001;
      case "UNKNOWN_OUTCOME" -> 50002;
      case "NOT_LEADER", "RETRY", "UNAVAILABLE" -> 50003;
      default -> problem.status();
    };
  }
}
