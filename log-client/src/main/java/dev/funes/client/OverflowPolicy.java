package dev.funes.client;

/**
 * What a queue does at its {@link QueueSettings#lengthMax} or {@link QueueSettings#lengthBytesMax}.
 * Only messages from AMQP, STOMP, MQTT, SQS, SNS, exchanges and other queues can be rejected. A
 * {@link Producer} writes to the topic, which always accepts the record.
 */
public enum OverflowPolicy {
  /** The records that would be delivered next become dead letters. */
  DROP_HEAD,
  /** New messages are rejected. The queue drops no record that is in its topic. */
  REJECT,
  /** Like {@link #REJECT}, and a rejected message goes to the dead-letter target. */
  REJECT_AND_DEAD_LETTER,
  /** A policy of a later release. It cannot be set. */
  UNKNOWN;

  static OverflowPolicy of(dev.funes.proto.v1.OverflowPolicy message) {
    return switch (message) {
      case OVERFLOW_POLICY_DROP_HEAD -> DROP_HEAD;
      case OVERFLOW_POLICY_REJECT -> REJECT;
      case OVERFLOW_POLICY_REJECT_AND_DEAD_LETTER -> REJECT_AND_DEAD_LETTER;
      case UNRECOGNIZED -> UNKNOWN;
    };
  }

  dev.funes.proto.v1.OverflowPolicy toProto() {
    if (this == UNKNOWN) {
      throw new IllegalArgumentException("overflow: UNKNOWN cannot be set");
    }
    return dev.funes.proto.v1.OverflowPolicy.valueOf("OVERFLOW_POLICY_" + name());
  }
}
