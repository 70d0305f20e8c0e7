package dev.funes.aws.sqs;

import dev.funes.aws.api.AwsException;
import dev.funes.broker.BrokerErrors;
import dev.funes.gateway.GatewayException;

/** The errors of SQS. SDKs choose their exceptions by these exact names. */
final class SqsErrors {
  /** Precedes the older error codes in the query protocol. */
  static final String PREFIX = "AWS.SimpleQueueService.";

  private SqsErrors() {}

  static AwsException explain(Throwable failure) {
    if (BrokerErrors.unwrap(failure) instanceof AwsException known) {
      return known;
    }
    GatewayException cause = GatewayException.from(failure);
    return switch (cause.kind()) {
      case NOT_FOUND -> noQueue(cause.getMessage());
      case UNSUPPORTED -> unsupported(cause.getMessage());
      default -> AwsException.from(cause);
    };
  }

  static AwsException noQueue(String message) {
    return new AwsException(400, PREFIX + "NonExistentQueue", "QueueDoesNotExist", message);
  }

  static AwsException queueExists(String message) {
    return new AwsException(400, "QueueAlreadyExists", "QueueNameExists", message);
  }

  static AwsException noResource(String message) {
    return new AwsException(404, "ResourceNotFoundException", message);
  }

  static AwsException unsupported(String message) {
    return prefixed("UnsupportedOperation", message);
  }

  static AwsException prefixed(String type, String message) {
    return new AwsException(400, PREFIX + type, type, message);
  }

  static AwsException attributeName(String message) {
    return new AwsException(400, "InvalidAttributeName", message);
  }

  static AwsException attributeValue(String message) {
    return new AwsException(400, "InvalidAttributeValue", message);
  }

  static AwsException receipt(String message) {
    return new AwsException(404, "ReceiptHandleIsInvalid", message);
  }

  static AwsException unavailable(String message) {
    return new AwsException(503, "ServiceUnavailable", message);
  }

  static boolean isNoQueue(Throwable failure) {
    return explain(failure).type().equals("QueueDoesNotExist");
  }
}
