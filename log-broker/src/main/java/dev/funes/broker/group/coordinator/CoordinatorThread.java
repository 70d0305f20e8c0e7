package dev.funes.broker.group.coordinator;

import dev.funes.concurrent.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The thread on which a coordinator runs its consumer groups. Thread-safe. */
public final class CoordinatorThread implements AutoCloseable {

  private final Scheduler executor;

  public CoordinatorThread(String name) {
    executor = new Scheduler(name);
  }

  /** Queues a task after all earlier ones. Returns false if the node is shutting down. */
  public boolean execute(Runnable task) {
    return executor.execute("coordinate groups", task);
  }

  void later(long millis, Runnable task) {
    executor.after("retry a group change", millis, task);
  }

  public void every(String name, LongSupplier millis, Runnable task) {
    executor.every(name, millis, task);
  }

  /** Passes the future's value, or null if it failed, to an action on this thread. */
  public <T> void whenDone(CompletableFuture<T> future, Consumer<@Nullable T> then) {
    var _ = future.whenComplete((value, _) -> execute(() -> then.accept(value)));
  }

  /** Rejects new tasks, and waits briefly for the queued ones. */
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
