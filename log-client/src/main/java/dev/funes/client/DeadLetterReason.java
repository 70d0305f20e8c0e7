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
  UNKNOWN
}
