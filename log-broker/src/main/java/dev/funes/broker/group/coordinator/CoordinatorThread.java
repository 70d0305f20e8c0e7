package dev.funes.broker.group.coordinator;

import dev.funes.concurrent.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The thread on which a coordinator runs its consumer groups. Any thread may call. */
public final class CoordinatorThread implements AutoCloseable {

  private final Scheduler executor;

  public CoordinatorThread(String name) {
    executor = new Scheduler(name);
  }

  /** Behind everything that was handed in before; false when the node closes. */
  public boolean execute(Runnable task) {
    return executor.execute("coordinate groups", task);
  }

  void later(long millis, Runnable task) {
    executor.after("retry a group change", millis, task);
  }

  public void every(String name, long millis, Runnable task) {
    executor.every(name, millis, task);
  }

  /** On this thread, whichever one completes the future; null when it fails. */
  public <T> void whenDone(CompletableFuture<T> future, Consumer<@Nullable T> then) {
    var _ = future.whenComplete((value, _) -> execute(() -> then.accept(value)));
  }

  /** Does what was handed in, and nothing more. */
  @Override
  public void close() {
    executor.shutdown();
    try {
      if (!executor.awaitTermination(Duration.ofSeconds(1))) {
        executor.shutdownNow();
      }
    } catch (InterruptedException e) {
      executor.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }
}
