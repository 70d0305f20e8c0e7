package dev.funes.ci;

import dev.funes.ci.TestBatch.Priority;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Hands out batches in order until the time is used, and knows what has not run. Thread-safe. */
final class BatchQueue {
  /** With the processes of a third, requests time out on two cores. */
  private static final int SYSTEM_BATCHES_MAX = 2;

  private final List<TestBatch> waiting;
  private final List<TestClass> leftOut = new ArrayList<>();
  private final InstantSource clock;
  private final Instant deadline;
  private int systemBatchesRunning;

  /**
   * @param deadline the time from which only required classes start
   */
  BatchQueue(List<TestBatch> plan, InstantSource clock, Instant deadline) {
    this.waiting = new ArrayList<>(plan);
    this.clock = clock;
    this.deadline = deadline;
  }

  /** Returns the time from which no class of this batch may start, if there is one. */
  Optional<Instant> deadlineOf(TestBatch batch) {
    return batch.priority() == Priority.REQUIRED || deadline.equals(Instant.MAX)
        ? Optional.empty()
        : Optional.of(deadline);
  }

  /**
   * Returns the next batch that may start. If there is none, the caller can stop: whatever still
   * has to run waits for a running batch, whose worker will take it.
   */
  synchronized Optional<TestBatch> take() {
    Optional<TestBatch> next = waiting.stream().filter(this::mayStart).findFirst();
    next.ifPresent(batch -> {
      waiting.remove(batch);
      systemBatchesRunning += isSystem(batch) ? 1 : 0;
    });
    return next;
  }

  /**
   * @param notStarted the classes of the batch that met the deadline
   */
  synchronized void finish(TestBatch batch, List<TestClass> notStarted) {
    systemBatchesRunning -= isSystem(batch) ? 1 : 0;
    leftOut.addAll(notStarted);
  }

  /** Returns the classes that have not started, ordered by module and name. */
  synchronized List<TestClass> notRun() {
    List<TestClass> all = new ArrayList<>(leftOut);
    waiting.forEach(batch -> all.addAll(batch.classes()));
    all.sort(Comparator.comparing(TestClass::module).thenComparing(TestClass::name));
    return all;
  }

  private boolean mayStart(TestBatch batch) {
    return deadlineOf(batch).map(clock.instant()::isBefore).orElse(true)
        && (!isSystem(batch) || systemBatchesRunning < SYSTEM_BATCHES_MAX);
  }

  private static boolean isSystem(TestBatch batch) {
    return batch.module().equals(TestBatch.SYSTEM_TESTS);
  }
}
