package dev.funes.mqtt.wire;

/** The limits of the listener. Those of sessions are the gateway's. */
public final class MqttLimits {
  /** Only the payload of a PUBLISH may exceed it. */
  public static final int PACKET_BYTES_MAX = 1 << 20;

  /** Of the first packet, which arrives before the client has logged in. */
  public static final int CONNECT_BYTES_MAX = 64 << 10;

  public static final int TOPIC_ALIASES_MAX = 64;
  public static final int USER_PROPERTIES_MAX = 100;

  /** Of one SUBSCRIBE or UNSUBSCRIBE. */
  public static final int FILTERS_MAX = 5_000;

  /** The subscriptions of one session to {@code $share} and {@code $queue}. */
  public static final int QUEUE_SUBSCRIPTIONS_MAX = 256;

  private MqttLimits() {}

  /** The limit of a PUBLISH, given the node's limit for a record. */
  public static int publishBytesMax(int recordBytesMax) {
    return Math.max(PACKET_BYTES_MAX, recordBytesMax);
  }
}
