package dev.funes.client;

import org.jspecify.annotations.Nullable;

/**
 * The effect of a reset, or of a dry run, on one committed offset.
 *
 * @param partition the partition
 * @param fromOffset the previous offset, or null if there was none
 * @param toOffset the new offset, or null if it is deleted; within the log, except after an undo
 * @param askedOffset the requested offset if it was outside the log and had to be clamped;
 *     otherwise null
 * @param logStartOffset the log start offset when the reset was computed
 * @param logEndOffset the end offset when the reset was computed
 */
public record ResetOffset(
    TopicPartition partition,
    @Nullable Long fromOffset,
    @Nullable Long toOffset,
    @Nullable Long askedOffset,
    long logStartOffset,
    long logEndOffset) {
  /** Creates the result for one partition. */
  // Written out: javac drops the @Nullable of the components from a compact constructor.
  public ResetOffset(
      TopicPartition partition,
      @Nullable Long fromOffset,
      @Nullable Long toOffset,
      @Nullable Long askedOffset,
      long logStartOffset,
      long logEndOffset) {
    this.partition = partition;
    this.fromOffset = fromOffset;
    this.toOffset = toOffset;
    this.askedOffset = askedOffset;
    this.logStartOffset = logStartOffset;
    this.logEndOffset = logEndOffset;
  }

  /**
   * Returns the number of retained records that the group will read again. This is 0 if the offset
   * moves forward or either offset is null, and an upper bound if some offsets have no record.
   */
  public long readAgain() {
    return Math.max(0, -distance());
  }

  /**
   * Returns the number of retained records that the group will skip. This is 0 if the offset moves
   * back or either offset is null, and an upper bound if some offsets have no record.
   */
  public long skipped() {
    return Math.max(0, distance());
  }

  private long distance() {
    return fromOffset == null || toOffset == null ? 0 : inLog(toOffset) - inLog(fromOffset);
  }

  private long inLog(long offset) {
    return Math.max(logStartOffset, Math.min(offset, logEndOffset));
  }
}
