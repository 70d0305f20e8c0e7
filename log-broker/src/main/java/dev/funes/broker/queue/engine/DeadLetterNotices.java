package dev.funes.broker.queue.engine;

import dev.funes.broker.queue.engine.partition.QueuePartitionFigures;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.proto.v1.Queue;
import java.util.List;
import java.util.function.ObjIntConsumer;

/**
 * Reports the partitions that have dead letters for a target: when new ones appear, and every
 * second.
 */
public final class DeadLetterNotices {
  private static final long REPEAT_MILLIS = 1_000;

  private long reportedTotal = -1;
  private long reportedMillis;

  /** Call it once the step is applied. */
  public void report(
      QueueStep step, List<QueuePartitionFigures> partitions, ObjIntConsumer<Queue> listener) {
    if (!step.rules().hasDeadLetterTarget()
        || partitions.stream().allMatch(snapshot -> snapshot.progress().dead() == 0)) {
      return;
    }
    long total = partitions.stream().mapToLong(snapshot -> snapshot.progress().deadTotal()).sum();
    if (total != reportedTotal || step.elapsedMillis() - reportedMillis >= REPEAT_MILLIS) {
      reportedTotal = total;
      reportedMillis = step.elapsedMillis();
      partitions.stream()
          .filter(snapshot -> snapshot.progress().dead() > 0)
          .forEach(snapshot -> listener.accept(step.rules().queue(), snapshot.partition()));
    }
    step.wakeIn(reportedMillis + REPEAT_MILLIS - step.elapsedMillis());
  }
}
