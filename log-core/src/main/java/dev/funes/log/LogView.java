package dev.funes.log;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a partition's log. The writer publishes each view with one volatile write. A read
 * uses a single view, so it sees a consistent state.
 *
 * @param startOffset the first readable offset
 * @param endOffset the next offset to be written
 * @param segments in offset order; the last one may still be appended to
 * @param lastPosition the end position of the last segment's batches; 0 without segments
 */
record LogView(long startOffset, long endOffset, List<Segment> segments, int lastPosition) {
  static LogView empty(long offset) {
    return new LogView(offset, offset, List.of(), 0);
  }

  @Nullable Segment last() {
    return segments.isEmpty() ? null : segments.getLast();
  }

  /** Where the batches of a segment end. */
  int endPosition(int segment) {
    return segment == segments.size() - 1 ? lastPosition : segments.get(segment).position();
  }

  /** The offset after the last one of a segment. */
  long nextOffset(int segment) {
    return segment == segments.size() - 1 ? endOffset : segments.get(segment + 1).baseOffset();
  }

  /** Returns the list index of the segment that holds a readable offset. */
  int segmentOf(long offset) {
    int low = 0;
    int high = segments.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (segments.get(middle).baseOffset() <= offset) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** The bytes of a segment, readable up to the end of its batches. */
  ByteBuffer bytes(int segment) {
    return segments.get(segment).bytes().slice(0, endPosition(segment));
  }

  SegmentInfo info(int segment) {
    Segment each = segments.get(segment);
    return new SegmentInfo(
        each.baseOffset(),
        nextOffset(segment),
        endPosition(segment),
        each.generation(),
        each.firstAppendMillis(),
        each.lastAppendMillis(),
        each.maxTimestampMillis());
  }

  /** See {@link PartitionLog#isTaken}. */
  boolean isTaken(AppendPlace place) {
    if (segments.isEmpty() || place.segment() < segments.getFirst().baseOffset()) {
      return false;
    }
    int holder = segmentOf(place.segment());
    Segment segment = segments.get(holder);
    return segment.isRewritten()
        ? place.segment() < nextOffset(holder)
        : segment.baseOffset() == place.segment() && place.position() < endPosition(holder);
  }

  long sizeBytes() {
    long size = 0;
    for (int segment = 0; segment < segments.size(); segment++) {
      size += endPosition(segment);
    }
    return size;
  }
}
