package dev.funes.gateway;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * The optional settings of a queue.
 *
 * @param ttlMillis a message that has waited this long becomes a dead letter
 * @param lengthMax the oldest messages become dead letters while more than this many are ready
 * @param expiresMillis the queue is deleted when it has been unused for this long
 * @param deliveriesMax a message becomes a dead letter after this many deliveries, including the
 *     first
 * @param leaseMillis how long a consumer may hold a message; 30 minutes if absent
 * @param deadLetterExchange without one, dead letters are discarded
 * @param deadLetterRoutingKey replaces the routing key of a dead letter
 */
public record QueueArguments(
    OptionalLong ttlMillis,
    OptionalLong lengthMax,
    OptionalLong expiresMillis,
    OptionalLong deliveriesMax,
    OptionalLong leaseMillis,
    Optional<String> deadLetterExchange,
    Optional<String> deadLetterRoutingKey,
    boolean singleActiveConsumer) {
  public static final QueueArguments NONE =
      new QueueArguments(
          OptionalLong.empty(),
          OptionalLong.empty(),
          OptionalLong.empty(),
          OptionalLong.empty(),
          OptionalLong.empty(),
          Optional.empty(),
          Optional.empty(),
          false);
}
