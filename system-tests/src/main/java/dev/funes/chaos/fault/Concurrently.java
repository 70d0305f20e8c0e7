package dev.funes.chaos.fault;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs tasks at the same time, each on its own thread. */
final class Concurrently {
  /** One of the tasks. */
  @FunctionalInterface
  interface Task {
    void run() throws IOException;
  }

  private Concurrently() {}

  /**
   * Waits for all tasks, even if one fails, so that every fault is healed.
   *
   * @throws IOException the failure of the first task in the list that has failed
   */
  static void run(List<Task> tasks) throws IOException {
    List<Future<Boolean>> results;
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      results = threads.invokeAll(tasks.stream().map(Concurrently::callable).toList());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
    for (Future<Boolean> result : results) {
      if (result.state() == Future.State.FAILED) {
        Throwable failure = result.exceptionNow();
        throw failure instanceof IOException io ? io : new IOException(failure.toString(), failure);
      }
    }
  }

  private static Callable<Boolean> callable(Task task) {
    return () -> {
      task.run();
      return true;
    };
  }
}
