package dev.funes.log;

import java.util.List;

/**
 * The extent of a partition's log at a checkpoint, to which recovery restores it.
 *
 * @param logStartOffset the first readable offset
 * @param endOffset the next offset to be written
 * @param segments the segments in offset order; empty for a partition without records
 */
public record PartitionCheckpoint(
    long logStartOffset, long endOffset, List<SegmentPosition> segments) {
  /** The checkpoint of a partition that was never written to. */
  public static final PartitionCheckpoint EMPTY = new PartitionCheckpoint(0, 0, List.of());

  /** Throws IllegalArgumentException if the offsets are inconsistent. */
  public PartitionCheckpoint {
    segments = List.copyOf(segments);
    if (logStartOffset < 0 || logStartOffset > endOffset) {
      throw new IllegalArgumentException(
          "expected 0 <= log start offset <= end offset, was "
              + logStartOffset
              + " and "
              + endOffset);
    }
    long before = -1;
    for (SegmentPosition segment : segments) {
      if (segment.baseOffset() <= before
          || segment.baseOffset() >= endOffset
          || segment.positionBytes() <= 0) {
        throw new IllegalArgumentException(
            "expected segments with batches, in order and below " + endOffset + ", was " + segment);
      }
      before = segment.baseOffset();
    }
  }
}
