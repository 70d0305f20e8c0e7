package dev.funes.client;

import java.util.ArrayDeque;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** Schedules partitions for the sender, immediately or at a deadline. Not thread-safe. */
final class SenderQueue {
  private record Timer(long dueNanos, PartitionSender partition) {

    /** Returns true if an earlier deadline has replaced this one. */
    boolean isStale() {
      return !partition.timed || partition.timerNanos != dueNanos;
    }
  }

  private final ArrayDeque<PartitionSender> now = new ArrayDeque<>();
  private final PriorityQueue<Timer> later =
      new PriorityQueue<>((a, b) -> Long.signum(a.dueNanos - b.dueNanos)); // Nanoseconds may wrap.

  /** Schedules a partition immediately, unless it is already queued. */
  void add(PartitionSender partition) {
    if (!partition.queued) {
      partition.queued = true;
      now.add(partition);
    }
  }

  /** Schedules a partition for a deadline, unless it has an earlier one. */
  void addLater(PartitionSender partition, long dueNanos) {
    if (!partition.timed || dueNanos - partition.timerNanos < 0) {
      partition.timed = true;
      partition.timerNanos = dueNanos;
      later.add(new Timer(dueNanos, partition));
    }
  }

  void clear() {
    now.clear();
    later.clear();
  }

  /** Removes and returns the next partition that is due, or null. */
  @Nullable PartitionSender poll(long nowNanos) {
    PartitionSender next = now.poll();
    if (next != null) {
      next.queued = false;
      return next;
    }
    while (!later.isEmpty() && later.element().isStale()) {
      later.remove(); // A stale timer would wake the sender needlessly.
    }
    if (later.isEmpty() || later.element().dueNanos - nowNanos > 0) {
      return null;
    }
    PartitionSender due = later.remove().partition;
    due.timed = false;
    return due;
  }

  /** Returns the time until a partition is due, or {@code Long.MAX_VALUE} if none is scheduled. */
  long nanosUntilNext(long nowNanos) {
    if (!now.isEmpty()) {
      return 0;
    }
    return later.isEmpty() ? Long.MAX_VALUE : Math.max(0, later.element().dueNanos - nowNanos);
  }
}
