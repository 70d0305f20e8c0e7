package dev.funes.cli.queue;

import dev.funes.cli.common.Hints;
import dev.funes.client.DeadLetterPolicy;
import dev.funes.client.QueueSettings;
import dev.funes.client.QueueSummary;
import java.util.List;
import java.util.Optional;

/** Says where a queue's dead letters go if it does not keep them, which is easy to overlook. */
final class DiscardNotes {
  private static final List<String> REASONS =
      List.of("rejected", "delivery-limit", "expired", "length-limit");

  private DiscardNotes() {}

  /** For a change that sets a delivery limit without choosing what happens at it. */
  static Optional<String> ofAlteration(String name, QueueSettings changes, QueueSettings result) {
    DeadLetterPolicy policy = result.deadLetters();
    Integer limit = changes.deliveriesMax();
    boolean isOverlooked =
        limit != null
            && limit > 0
            && changes.deadLetters() == null
            && changes.keepAtDeliveryLimit() == null
            && policy != null
            && policy.action() == DeadLetterPolicy.Action.DISCARD
            && !keepsAtLimit(result);
    return isOverlooked
        ? Optional.of(
            "warning: queue %s discards the records that reach its delivery limit; %s"
                .formatted(name, remedy(name)))
        : Optional.empty();
  }

  /** For an empty list of dead letters. */
  static Optional<String> ofEmptyList(String name, QueueSummary queue) {
    QueueSettings settings = queue.info().settings();
    DeadLetterPolicy policy = settings.deadLetters();
    if (policy == null) {
      return Optional.empty();
    }
    String topic = queue.info().deadLetterTopic();
    if (topic != null) {
      return Optional.of("queue %s forwards its dead letters to topic %s".formatted(name, topic));
    }
    long discarded =
        REASONS.stream()
            .mapToLong(reason -> queue.figures().droppedTotal().getOrDefault(reason, 0L))
            .sum();
    return Optional.ofNullable(
        switch (policy.action()) {
          case DISCARD ->
              "queue %s discards its dead letters%s (%d so far); %s"
                  .formatted(
                      name,
                      keepsAtLimit(settings) ? ", except at the delivery limit" : "",
                      discarded,
                      remedy(name));
          case TO_QUEUE, TO_EXCHANGE ->
              "queue %s forwards its dead letters to %s".formatted(name, policy.target());
          case KEEP, UNKNOWN -> null;
        });
  }

  private static boolean keepsAtLimit(QueueSettings settings) {
    Boolean keeps = settings.keepAtDeliveryLimit();
    return keeps != null && keeps;
  }

  private static String remedy(String name) {
    return "to keep them, run: funes queue alter %s --dead-letters keep"
        .formatted(Hints.quoted(name));
  }
}
