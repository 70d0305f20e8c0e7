package dev.funes.broker.trace;

import dev.funes.broker.BrokerException;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.OverflowPolicy;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueSummary;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reports the queues that may have refused a message. A refusal leaves only a count, so it cannot
 * be tied to a message.
 */
final class RefusedCopies {
  private static final int QUEUES_MAX = 100;
  private static final List<String> REASONS =
      List.of("queue-full", "too-large", "missing-key", "schema-mismatch", "denied");

  private RefusedCopies() {}

  /** Returns notes on the queues of topics that lack the message. */
  static List<String> notes(TraceCall call, List<Topic> topics) {
    List<Queue> queues =
        topics.stream()
            .flatMap(topic -> call.sources().queueLookup().ofTopic(topic.topicId()).stream())
            .filter(queue ->
                !queue.getInternal()
                    && call.allows(Operation.DESCRIBE, Resource.group(queue.getName())))
            .limit(QUEUES_MAX)
            .toList();
    if (queues.isEmpty()) {
      return List.of();
    }
    try {
      return call
          .await(
              call.sources().queues().describe(queues),
              call.elapsedMillis() + TraceCall.LOOKUP_MILLIS_MAX)
          .stream()
          .flatMap(each -> note(each.getSummary()).stream())
          .toList();
    } catch (BrokerException e) {
      return List.of("it is not known whether a queue refused the message: " + e.getMessage());
    }
  }

  private static Optional<String> note(QueueSummary summary) {
    var dropped = summary.getFigures().getDroppedTotalMap();
    String counts =
        REASONS.stream()
            .filter(dropped::containsKey)
            .map(reason -> dropped.get(reason) + " " + reason)
            .collect(Collectors.joining(", "));
    // A refusal is counted up to a second later.
    boolean rejects =
        summary.getQueue().getSettings().getOverflow() != OverflowPolicy.OVERFLOW_POLICY_DROP_HEAD;
    return counts.isEmpty() && !rejects
        ? Optional.empty()
        : Optional.of(
            "queue %s may have refused the message, if it was sent there: %s"
                .formatted(
                    summary.getQueue().getName(),
                    counts.isEmpty()
                        ? "it rejects messages while it is full"
                        : "its refusals so far are " + counts));
  }
}
