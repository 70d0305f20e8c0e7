package dev.funes.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SerialExecutorTest {
  @Test
  void theTasksOfEachCallerRunInOrderAndNoneIsLost() throws Exception {
    int count = 20_000;
    List<Integer> seen = new ArrayList<>(); // Only the executor synchronizes it.
    CompletableFuture<Void> done = new CompletableFuture<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
      var executor = new SerialExecutor("test", threads, 7, done::completeExceptionally);
      for (int first : List.of(0, count)) {
        threads.execute(() -> {
          for (int i = first; i < first + count; i++) {
            int value = i;
            executor.execute(() -> {
              seen.add(value);
              if (seen.size() == 2 * count) {
                done.complete(null);
              }
            });
          }
        });
      }
      done.get();
    }

    assertThat(seen.stream().filter(each -> each < count)).hasSize(count).isSorted();
    assertThat(seen.stream().filter(each -> each >= count)).hasSize(count).isSorted();
  }

  @Test
  void waitingTasksRunAfterAFailureEvenIfTheCallbackThrows() {
    long before = TaskFailures.count();
    Queue<Runnable> turns = new ArrayDeque<>();
    List<String> events = new ArrayList<>();
    var executor =
        new SerialExecutor(
            "test",
            turns::add,
            10,
            failure -> {
              events.add(failure.getMessage());
              throw new IllegalStateException("broken callback");
            });

    executor.execute(() -> {
      throw new IllegalStateException("broken task");
    });
    executor.execute(() -> events.add("cleanup"));
    turns.remove().run();

    assertThat(events).containsExactly("broken task", "cleanup");
    assertThat(TaskFailures.count()).isEqualTo(before + 2);
  }
}
