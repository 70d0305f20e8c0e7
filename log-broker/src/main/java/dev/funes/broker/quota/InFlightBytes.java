package dev.funes.broker.quota;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the request bytes that one connection has in flight. At the limit its streams stop
 * reading, and they resume when capacity is free again. Thread-safe.
 */
final class InFlightBytes {
  private final long bytesMax;
  private final AtomicLong bytes = new AtomicLong();
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

  InFlightBytes(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Counts a request that has already been read, so the total may exceed the limit by its size. */
  void add(long count) {
    bytes.addAndGet(count);
  }

  void remove(long count) {
    if (bytes.addAndGet(-count) < bytesMax) {
      wake();
    }
  }

  long bytes() {
    return bytes.get();
  }

  /** Runs the action immediately if there is capacity, otherwise on the thread that frees it. */
  void whenCapacity(Runnable action) {
    if (bytes.get() < bytesMax) {
      action.run();
      return;
    }
    waiting.add(action);
    if (bytes.get() < bytesMax) {
      wake(); // Capacity was freed between the check and the add.
    }
  }

  private void wake() {
    for (Runnable action = waiting.poll(); action != null; action = waiting.poll()) {
      action.run();
    }
  }
}
