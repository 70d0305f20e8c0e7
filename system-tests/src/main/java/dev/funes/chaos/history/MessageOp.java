package dev.funes.chaos.history;

/**
 * An event of the MQTT and SQS workloads. Ids are unique in a run, and rise in the order of
 * sending.
 */
public sealed interface MessageOp extends WorkloadEvent {
  /** The visibility timeout of the SQS queues. */
  int VISIBILITY_SECONDS = 5;

  /** An MQTT topic or an SQS queue. Its one writer sends one message at a time. */
  enum Destination {
    MQTT_QOS_1("chaos/qos1"),
    MQTT_QOS_2("chaos/qos2"),
    SQS_STANDARD("chaos-sqs"),
    SQS_FIFO("chaos-sqs.fifo");

    private final String address;

    Destination(String address) {
      this.address = address;
    }

    public String address() {
      return address;
    }

    public boolean isMqtt() {
      return this == MQTT_QOS_1 || this == MQTT_QOS_2;
    }

    /** The topic that stores its messages. */
    public String topic() {
      return isMqtt() ? "exchange.amq.topic" : address;
    }
  }

  /** The first event of a destination. */
  record Opened(long nanos, Destination destination) implements MessageOp {}

  /** Recorded before a message is first sent. Only FIFO messages have a group other than 0. */
  record Sent(long nanos, Destination destination, long id, int group) implements MessageOp {}

  /** Recorded before an SQS message is sent that must not be delivered for this long. */
  record Delayed(long nanos, long id, long millis) implements MessageOp {}

  /** A message was acknowledged to its writer. */
  record Accepted(long nanos, Destination destination, long id) implements MessageOp {}

  /**
   * A consumer got a message.
   *
   * @param requestedNanos when an SQS consumer asked for it
   * @param id negative if the message is corrupt
   * @param receiveCount as SQS reports it; 0 for MQTT
   */
  record Received(
      long nanos, long requestedNanos, Destination destination, long id, int receiveCount)
      implements MessageOp {}

  /** Recorded before an SQS consumer deletes a message. */
  record Deleting(long nanos, long id) implements MessageOp {}

  /** The deletion of a message that was asked for at {@code requestedNanos} has succeeded. */
  record Deleted(long nanos, long requestedNanos, long id) implements MessageOp {}

  /** An MQTT client reconnected, and the node said whether it still had the session. */
  record Resumed(long nanos, String client, boolean sessionPresent) implements MessageOp {}

  /** A message was acknowledged that a session must keep while it is offline for the whole run. */
  record KeptOffline(long nanos, String client) implements MessageOp {}

  /** That session got its message at the end of the run. */
  record ReceivedOffline(long nanos, String client) implements MessageOp {}
}
