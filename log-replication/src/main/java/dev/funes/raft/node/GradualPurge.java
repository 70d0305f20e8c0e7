package dev.funes.raft.node;

import java.util.Collection;

/**
 * Deletes a node's obsolete Raft log files a few at a time. One checkpoint can release hundreds of
 * megabytes. Deleting them at once would block the Raft log writer, and on a file system mounted
 * with {@code discard} also the disk: writes can stall for a second even at 1,000 records a second.
 */
final class GradualPurge {

  private static final long STEP_MILLIS = 100;
  static final long IDLE_MILLIS = 500;

  /** Each step deletes the number of purgeable files divided by this, rounded up. */
  private static final int STEPS = 100;

  private GradualPurge() {}

  static long pauseMillis(Collection<LocalRaftGroup> groups) {
    return groups.stream().anyMatch(group -> group.purgeable().count() > 0)
        ? STEP_MILLIS
        : IDLE_MILLIS;
  }

  /** One thread must call this after every {@link #pauseMillis pause}. */
  static void step(Collection<LocalRaftGroup> groups) {
    int all = 0;
    for (LocalRaftGroup group : groups) {
      all += group.purgeable().count();
    }
    int budget = Math.ceilDiv(all, STEPS);
    for (LocalRaftGroup group : groups) {
      int files = Math.min(budget, group.purgeable().count());
      group.purgeable().purge(files);
      budget -= files;
    }
  }
}
