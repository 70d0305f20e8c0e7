package dev.funes.aws.api;

import dev.funes.broker.BrokerErrors;
import dev.funes.gateway.GatewayException;

/** An error response. It reports no fault of the node, so it has no stack trace. */
public final class AwsException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final String code;
  private final String type;

  /**
   * Creates an error.
   *
   * @param code the error's name in the query protocol
   * @param type its name in the JSON protocol
   */
  public AwsException(int status, String code, String type, String message) {
    super(message, null, false, false);
    this.status = status;
    this.code = code;
    this.type = type;
  }

  /** Creates an error that has the same name in both protocols. */
  public AwsException(int status, String code, String message) {
    this(status, code, code, message);
  }

  public static AwsException invalid(String message) {
    return new AwsException(400, "InvalidParameterValue", message);
  }

  public static AwsException missing(String parameter) {
    return new AwsException(
        400, "MissingParameter", "the request must contain the parameter " + parameter);
  }

  /** Explains a failure of an action, the gateway or the broker with the errors common to AWS. */
  public static AwsException from(Throwable failure) {
    if (BrokerErrors.unwrap(failure) instanceof AwsException known) {
      return known;
    }
    GatewayException cause = GatewayException.from(failure);
    String message = cause.getMessage();
    return switch (cause.kind()) {
      case ACCESS_DENIED, LOCKED -> new AwsException(403, "AccessDenied", message);
      case UNAUTHENTICATED -> new AwsException(403, "InvalidClientTokenId", message);
      case UNAVAILABLE -> new AwsException(503, "ServiceUnavailable", message);
      case INTERNAL -> new AwsException(500, "InternalFailure", message);
      default -> invalid(message);
    };
  }

  public int status() {
    return status;
  }

  public String code() {
    return code;
  }

  public String type() {
    return type;
  }

  public boolean isSenderFault() {
    return status < 500;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
