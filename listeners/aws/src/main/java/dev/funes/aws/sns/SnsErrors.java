package dev.funes.aws.sns;

import dev.funes.aws.api.AwsException;
import dev.funes.broker.BrokerErrors;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayException.Kind;

/** The errors of SNS, whose codes differ from those common to AWS. */
final class SnsErrors {
  private SnsErrors() {}

  /** Becomes InvalidParameter. Its type lets a function that the gateway calls throw it. */
  static GatewayException invalid(String message) {
    return new GatewayException(Kind.INVALID, message);
  }

  static GatewayException unsupported(String feature) {
    return invalid("Funes does not support " + feature);
  }

  static AwsException explain(Throwable failure) {
    AwsException error = AwsException.from(failure);
    String message = error.getMessage();
    if (!(BrokerErrors.unwrap(failure) instanceof AwsException)
        && GatewayException.from(failure).kind() == Kind.NOT_FOUND) {
      return new AwsException(404, "NotFound", message);
    }
    return switch (error.code()) {
      case "InvalidParameterValue", "MissingParameter" ->
          new AwsException(400, "InvalidParameter", message);
      case "AccessDenied" -> new AwsException(403, "AuthorizationError", message);
      case "InternalFailure" -> new AwsException(500, "InternalError", message);
      default -> error;
    };
  }
}
