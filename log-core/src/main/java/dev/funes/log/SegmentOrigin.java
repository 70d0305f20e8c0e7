package dev.funes.log;

/**
 * The segment that batches had in the Raft group from which their partition moves.
 *
 * @param rewritten true if it has a generation
 */
public record SegmentOrigin(
    long baseOffset, boolean rewritten, long firstAppendMillis, long lastAppendMillis) {
  public static SegmentOrigin of(SegmentInfo segment) {
    return new SegmentOrigin(
        segment.baseOffset(),
        segment.generation() != 0,
        segment.firstAppendMillis(),
        segment.lastAppendMillis());
  }
}
