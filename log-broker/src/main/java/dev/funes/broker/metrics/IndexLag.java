package dev.funes.broker.metrics;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Converts a lag in Raft entries into time: how long ago the oldest entry that a replica has not
 * reached was first seen. Entries vary too much in size for their number to say that. One thread at
 * a time.
 */
final class IndexLag {
  private static final int MARKS_MAX = 1_024;

  private record Mark(long index, long nanos) {}

  private final Deque<Mark> unreached = new ArrayDeque<>();

  /** Records a sample and returns the lag in nanoseconds. */
  long update(long targetIndex, long reachedIndex, long nowNanos) {
    if (unreached.isEmpty() || unreached.getLast().index() < targetIndex) {
      long nanos = unreached.size() < MARKS_MAX ? nowNanos : unreached.removeLast().nanos();
      unreached.add(new Mark(targetIndex, nanos));
    }
    while (!unreached.isEmpty() && unreached.element().index() <= reachedIndex) {
      unreached.remove();
    }
    return unreached.isEmpty() ? 0 : nowNanos - unreached.element().nanos();
  }
}
