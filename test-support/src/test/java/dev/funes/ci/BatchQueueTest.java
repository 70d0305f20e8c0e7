package dev.funes.ci;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.ci.TestBatch.Priority;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BatchQueueTest {
  private static final Instant DEADLINE = Instant.ofEpochSecond(100);

  private Instant now = Instant.EPOCH;

  @Test
  void onlyRequiredClassesStartAfterTheDeadline() {
    TestBatch required = batch(Priority.REQUIRED, "system-tests", "A");
    BatchQueue queue = queue(DEADLINE, required, batch(Priority.CHANGED, "log-core", "B"));
    now = DEADLINE;

    assertThat(queue.take()).contains(required);
    assertThat(queue.deadlineOf(required)).isEmpty();
    assertThat(queue.take()).isEmpty();
  }

  @Test
  void namesTheClassesOfWaitingBatchesAndTheRestOfAStartedOne() {
    TestBatch started = batch(Priority.ROTATING, "log-server", "A", "B");
    BatchQueue queue = queue(DEADLINE, started, batch(Priority.ROTATING, "log-core", "C", "D"));

    assertThat(queue.take()).contains(started);
    assertThat(queue.deadlineOf(started)).contains(DEADLINE);
    now = DEADLINE;
    queue.finish(started, started.classes().subList(1, 2));

    assertThat(queue.take()).isEmpty();
    assertThat(queue.notRun()).map(TestClass::name).containsExactly("C", "D", "B");
  }

  @Test
  void aThirdBatchOfSystemTestsWaitsAndLetsAnotherModulePass() {
    TestBatch first = batch(Priority.ROTATING, "system-tests", "A");
    TestBatch second = batch(Priority.ROTATING, "system-tests", "B");
    TestBatch third = batch(Priority.ROTATING, "system-tests", "C");
    TestBatch other = batch(Priority.ROTATING, "log-core", "D");
    BatchQueue queue = queue(Instant.MAX, first, second, third, other);

    assertThat(Stream.generate(queue::take).limit(4).flatMap(next -> next.stream()))
        .containsExactly(first, second, other);
    queue.finish(first, List.of());

    assertThat(queue.take()).contains(third);
    assertThat(queue.deadlineOf(third)).isEmpty();
    assertThat(queue.notRun()).isEmpty();
  }

  private BatchQueue queue(Instant deadline, TestBatch... plan) {
    return new BatchQueue(List.of(plan), () -> now, deadline);
  }

  private static TestBatch batch(Priority priority, String module, String... names) {
    return new TestBatch(
        priority, module, Stream.of(names).map(name -> new TestClass(module, name)).toList());
  }
}
