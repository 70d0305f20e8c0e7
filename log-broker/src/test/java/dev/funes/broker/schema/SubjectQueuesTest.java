package dev.funes.broker.schema;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class SubjectQueuesTest {
  private final Queue<Runnable> pool = new ArrayDeque<>();
  private final SubjectQueues queues = new SubjectQueues(pool::add, 3);
  private final List<String> ran = new ArrayList<>();

  @Test
  void theBacklogOfOneSubjectLeavesAThreadForOthers() {
    for (int round = 0; round < 2; round++) {
      ran.clear();
      List.of("a1", "a2", "a3", "a4", "b1").forEach(this::add);
      assertThat(pool).hasSize(3);

      while (!pool.isEmpty()) {
        pool.remove().run();
      }
      assertThat(ran).containsExactly("a1", "a2", "b1", "a3", "a4");
    }
  }

  private void add(String task) {
    queues.of(task.substring(0, 1)).execute(() -> ran.add(task));
  }
}
