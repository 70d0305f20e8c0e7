package dev.funes.broker.schema;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Shares a thread pool between subjects. A subject has a limited number of tasks in the pool, so a
 * schema that is slow to validate cannot occupy every thread. Thread-safe.
 */
final class SubjectQueues {
  private static final class Tasks {
    final Queue<Runnable> waiting = new ArrayDeque<>();
    int inPool;
  }

  private final Executor pool;
  private final int inPoolMax;
  private final Map<String, Tasks> busy = new HashMap<>();

  SubjectQueues(Executor pool, int threads) {
    this.pool = pool;
    this.inPoolMax = Math.max(1, threads - 1);
  }

  Executor of(String subject) {
    return task -> add(subject, task);
  }

  private void add(String subject, Runnable task) {
    Tasks tasks;
    synchronized (this) {
      tasks = busy.computeIfAbsent(subject, _ -> new Tasks());
      if (tasks.inPool == inPoolMax) {
        tasks.waiting.add(task);
        return;
      }
      tasks.inPool++;
    }
    submit(subject, tasks, task);
  }

  private void submit(String subject, Tasks tasks, Runnable task) {
    pool.execute(() -> {
      try {
        task.run();
      } finally {
        submitNext(subject, tasks);
      }
    });
  }

  private void submitNext(String subject, Tasks tasks) {
    Runnable next;
    synchronized (this) {
      next = tasks.waiting.poll();
      if (next == null) {
        if (--tasks.inPool == 0) {
          busy.remove(subject);
        }
        return;
      }
    }
    try {
      submit(subject, tasks, next);
    } catch (RejectedExecutionException e) {
      // The node is stopping, and the pool has dropped its other tasks too.
    }
  }
}
