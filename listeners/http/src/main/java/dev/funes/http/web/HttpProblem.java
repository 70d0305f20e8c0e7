package dev.funes.http.web;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.PrintableText;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Rejects a request with a problem document (RFC 9457). */
public final class HttpProblem extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** A detail or a field may quote the request. */
  private static final int TEXT_LENGTH_MAX = 2_000;

  private final int status;
  private final String code;
  private final String field;
  private final long limit;
  private final transient Map<String, String> headers;

  /**
   * Creates a problem.
   *
   * @param code the name of an {@link ErrorCode}, or of an error that only HTTP has
   * @param field the parameter or field at fault; empty if none
   * @param limit the limit that was exceeded; 0 if none
   */
  public HttpProblem(int status, String code, String detail, String field, long limit) {
    this(status, code, detail, field, limit, Map.of());
  }

  private HttpProblem(
      int status,
      String code,
      String detail,
      String field,
      long limit,
      Map<String, String> headers) {
    super(detail, null, false, false);
    this.status = status;
    this.code = code;
    this.field = field;
    this.limit = limit;
    this.headers = headers;
  }

  public static HttpProblem invalid(String field, String detail) {
    return new HttpProblem(400, ErrorCode.INVALID_ARGUMENT.name(), detail, field, 0);
  }

  public static HttpProblem of(Throwable failure) {
    return BrokerErrors.unwrap(failure) instanceof HttpProblem problem
        ? problem
        : of(BrokerErrors.from(failure));
  }

  public static HttpProblem of(BrokerError error) {
    int status = status(error.code());
    HttpProblem problem =
        new HttpProblem(status, error.code().name(), error.message(), error.field(), error.limit());
    long seconds = Math.max(1, Math.ceilDiv(error.retryAfterMillis(), 1_000));
    return status == 503 || error.retryAfterMillis() > 0
        ? problem.withHeader("Retry-After", Long.toString(seconds))
        : problem;
  }

  /** Returns a copy whose response also has this header. */
  public HttpProblem withHeader(String name, String value) {
    Map<String, String> more = new LinkedHashMap<>(headers);
    more.put(name, value);
    return new HttpProblem(status, code, String.valueOf(getMessage()), field, limit, more);
  }

  public int status() {
    return status;
  }

  public String code() {
    return code;
  }

  /** Empty if no field is at fault. */
  public String field() {
    return field;
  }

  /** One printable line. */
  public String detail() {
    return printable(String.valueOf(getMessage()));
  }

  public Map<String, String> headers() {
    return headers;
  }

  /** The members of the problem document. */
  public Map<String, Object> document() {
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("type", "urn:funes:problem:" + code.toLowerCase(Locale.ROOT).replace('_', '-'));
    document.put("title", title());
    document.put("status", status);
    document.put("detail", detail());
    document.put("code", code);
    if (!field.isEmpty()) {
      document.put("field", printable(field));
    }
    if (limit != 0) {
      document.put("limit", limit);
    }
    return document;
  }

  public WebResponse.Full response() {
    return new WebResponse.Full(status, headers, ApiJson.write(document()))
        .withHeader("Content-Type", "application/problem+json");
  }

  private String title() {
    int capitals = code.startsWith("TLS_") || code.startsWith("URI_") ? 3 : 1;
    return code.substring(0, capitals)
        + code.substring(capitals).toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private static String printable(String text) {
    return PrintableText.of(text.replace('\n', ' '), TEXT_LENGTH_MAX);
  }

  private static int status(ErrorCode code) {
    return switch (code) {
      case INVALID_ARGUMENT, CORRUPT_BATCH, LIMIT_EXCEEDED -> 400;
      case INVALID_RECORD, INVALID_SCHEMA -> 400;
      case UNKNOWN_SUBJECT, UNKNOWN_SCHEMA_VERSION, UNKNOWN_SCHEMA -> 404;
      case INCOMPATIBLE_SCHEMA, SCHEMA_SOFT_DELETED, SCHEMA_NOT_SOFT_DELETED, SCHEMA_IN_USE -> 409;
      case ID_CONFLICT -> 422;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case UNKNOWN_TOPIC,
          UNKNOWN_PARTITION,
          UNKNOWN_GROUP,
          UNKNOWN_MEMBER,
          UNKNOWN_BOOKMARK,
          UNKNOWN_QUEUE,
          UNKNOWN_EXCHANGE,
          UNKNOWN_TRANSACTIONAL_ID,
          UNKNOWN_USER,
          UNKNOWN_ROLE ->
          404;
      case TOPIC_EXISTS,
          OUT_OF_ORDER_SEQUENCE,
          PRODUCER_FENCED,
          UNKNOWN_PRODUCER,
          OFFSET_CONFLICT,
          MEMBER_KICKED,
          MEMBER_REPLACED,
          NOT_OWNER,
          QUEUE_IN_USE,
          GROUP_NOT_EMPTY,
          GROUP_RESETTING,
          QUEUE_EXISTS,
          BOOKMARK_EXISTS,
          NOTHING_TO_UNDO,
          USER_EXISTS,
          ROLE_EXISTS,
          INVALID_TRANSACTION_STATE,
          TRANSACTION_ABORTED,
          TRANSACTION_ENDING ->
          409;
      case RECORD_TOO_LARGE, BATCH_TOO_LARGE -> 413;
      case INTERNAL -> 500;
      case NOT_LEADER, RETRY, UNAVAILABLE -> 503;
      case UNKNOWN_OUTCOME -> 504;
      case DISK_FULL -> 507;
    };
  }
}
