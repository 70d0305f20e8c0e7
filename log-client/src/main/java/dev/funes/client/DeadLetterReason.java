package dev.funes.client;

/** Why a record became a dead letter. */
public enum DeadLetterReason {
  /** A consumer rejected it. */
  REJECTED,
  /** It reached {@link QueueSettings#deliveriesMax}. */
  DELIVERY_LIMIT,
  /** Its time to live ended. */
  EXPIRED,
  /**
   * Its partition exceeded {@link QueueSettings#lengthMax} or {@link QueueSettings#lengthBytesMax}.
   */
  LENGTH_LIMIT,
  /** A reason that this client does not know. */
  UNKNOWN;

  static DeadLetterReason of(dev.funes.proto.v1.DeadLetterReason reason) {
    return switch (reason) {
      case DEAD_LETTER_REASON_REJECTED -> REJECTED;
      case DEAD_LETTER_REASON_DELIVERY_LIMIT -> DELIVERY_LIMIT;
      case DEAD_LETTER_REASON_EXPIRED -> EXPIRED;
      case DEAD_LETTER_REASON_LENGTH_LIMIT -> LENGTH_LIMIT;
      default -> UNKNOWN;
    };
  }
}
