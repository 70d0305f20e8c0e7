package dev.funes.broker;

import java.util.Locale;

/** A behavior of an earlier version that {@code former-behaviors} brings back. */
public enum FormerBehavior {
  /** A queue's delay and time to live count from a record's timestamp, even one in the future. */
  TRUST_FUTURE_TIMESTAMPS,
  /** A user without any permission in a virtual host may connect to it. */
  CONNECT_WITHOUT_PERMISSION,
  /** {@code funes apply} skips the limits of RabbitMQ's users and virtual hosts. */
  SKIP_IMPORTED_LIMITS,
  /** No policy expires the messages of MQTT subscriptions. */
  IGNORE_MQTT_TTL_POLICIES,
  /** In AMQP 1.0, a reply to a deleted queue fails, and only JMS clients create queues by use. */
  REJECT_MISSING_QUEUES,
  /** A JMS commit stores its messages and then its acknowledgements, without a transaction. */
  NON_ATOMIC_JMS_COMMITS,
  /**
   * JMS consumers of topics, temporary queues and streams have no delivery limit, and the exception
   * of a listener does not count.
   */
  UNLIMITED_JMS_REDELIVERIES,
  /** A new JMS queue, or durable or shared subscription, has no delivery limit or dead letters. */
  UNLIMITED_JMS_QUEUES,
  /** A reader's filter sees each record with its own version of the schema, not the latest. */
  FILTER_AS_WRITTEN;

  /** Its name in the configuration. */
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
