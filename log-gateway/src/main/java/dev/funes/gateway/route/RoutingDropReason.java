package dev.funes.gateway.route;

import java.util.Locale;

/** Why the gateway did not deliver a message to one of its targets. */
public enum RoutingDropReason {
  TOO_LARGE,
  /** The target's topic is compacted. */
  MISSING_KEY,
  SCHEMA_MISMATCH,
  /** The author of the route lacks a permission. */
  DENIED,
  /**
   * The target's topic is a mirror. It counts as {@link #DENIED}, but fails a publisher's message.
   */
  READ_ONLY,
  FILTERED,
  /** A filter policy took too much work. */
  FILTER_ERROR,
  UNROUTABLE,
  /** Neither a subscriber nor its dead-letter queue accepted the message. */
  UNDELIVERABLE,
  /** The queue is at a length limit, and rejects new messages. */
  QUEUE_FULL;

  /** The name among a queue's counts of dropped records. */
  public String label() {
    return (this == READ_ONLY ? DENIED : this).name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
