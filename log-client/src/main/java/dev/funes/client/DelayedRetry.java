package dev.funes.client;

/** Which requeued records of a queue wait before their next delivery. */
public enum DelayedRetry {
  /** None. */
  DISABLED,
  /** Those of both {@link #FAILED} and {@link #RETURNED}. */
  ALL,
  /** Those whose lease has ended without a settlement, or with AMQP's {@code basic.reject}. */
  FAILED,
  /** Those that were nacked without a delay. */
  RETURNED,
  /** A choice of a later release. It cannot be set. */
  UNKNOWN;

  static DelayedRetry of(dev.funes.proto.v1.DelayedRetry message) {
    return switch (message) {
      case DELAYED_RETRY_DISABLED -> DISABLED;
      case DELAYED_RETRY_ALL -> ALL;
      case DELAYED_RETRY_FAILED -> FAILED;
      case DELAYED_RETRY_RETURNED -> RETURNED;
      case UNRECOGNIZED -> UNKNOWN;
    };
  }

  dev.funes.proto.v1.DelayedRetry toProto() {
    if (this == UNKNOWN) {
      throw new IllegalArgumentException("delayedRetry: UNKNOWN cannot be set");
    }
    return dev.funes.proto.v1.DelayedRetry.valueOf("DELAYED_RETRY_" + name());
  }
}
