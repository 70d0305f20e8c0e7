package dev.funes.gateway;

import java.util.Optional;

/**
 * The result of a publish.
 *
 * @param routed false if the message reached no queue
 * @param position in the topic of the exchange; for the default exchange, in that of the queue.
 *     Empty if there is no such topic, for example because the queue does not exist. A node that
 *     keeps no consumed messages is sure to report it for an exchange only if that is ordered, or
 *     the message has a deduplication id
 */
public record PublishResult(boolean routed, Optional<Position> position) {
  /**
   * Where a message is stored. For a duplicate, it describes the first version.
   *
   * @param messageId the record's {@code funes-message-id}; empty if it has none
   */
  public record Position(int partition, long offset, String messageId, boolean duplicate) {}
}
