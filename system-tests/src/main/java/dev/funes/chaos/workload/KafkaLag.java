package dev.funes.chaos.workload;

import dev.funes.chaos.history.KafkaPlan;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Tracks whether the Kafka consumers have caught up with the Kafka producers, so that the workload
 * knows when it can stop them. Thread-safe.
 */
final class KafkaLag {
  private final KafkaPlan plan;
  private final Map<Integer, Long> ends = new HashMap<>();
  private final Map<String, Map<Integer, Long>> consumers = new HashMap<>();

  KafkaLag(KafkaPlan plan) {
    this.plan = plan;
    Stream.concat(plan.readers().stream(), plan.groups().stream())
        .forEach(consumer -> consumers.put(consumer, new HashMap<>()));
  }

  /** Ignores native producers. */
  synchronized void acknowledged(int producer, int part, long endOffset) {
    if (plan.producers().contains(producer)) {
      ends.merge(part, endOffset, Math::max);
    }
  }

  /** A reader has read, or a group has committed, up to this offset. Ignores native consumers. */
  synchronized void reached(String consumer, int part, long offset) {
    Map<Integer, Long> offsets = consumers.get(consumer);
    if (offsets != null) {
      offsets.merge(part, offset, Math::max);
    }
  }

  /** Whether a Kafka record has been acknowledged, or there are no Kafka producers. */
  synchronized boolean hasStarted() {
    return plan.producers().isEmpty() || !ends.isEmpty();
  }

  synchronized boolean isCaughtUp() {
    return consumers.values().stream()
        .allMatch(offsets ->
            ends.entrySet().stream()
                .allMatch(end -> offsets.getOrDefault(end.getKey(), 0L) >= end.getValue()));
  }
}
