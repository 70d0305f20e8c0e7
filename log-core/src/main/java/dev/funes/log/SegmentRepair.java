package dev.funes.log;

/** The result of repairing a segment. */
public sealed interface SegmentRepair {
  /** The segment no longer exists. */
  record Gone() implements SegmentRepair {}

  /**
   * The repaired file is durable and serves reads.
   *
   * @param batches the number fetched from another replica; 0 if the read error was transient
   */
  record Done(int batches, long bytes) implements SegmentRepair {}

  /** Nothing was changed, and the repair may be retried. */
  record Failed(String why) implements SegmentRepair {}
}
