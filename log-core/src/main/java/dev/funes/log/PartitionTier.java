package dev.funes.log;

import java.util.ArrayList;
import java.util.List;

/**
 * The segments of a partition that are in the object store. They have no gaps between them, and
 * reach at least to the first local offset. The newest may also be local. Immutable.
 *
 * @param prefix precedes the name of a segment in its key
 * @param startOffset the log start offset, which lies in the first segment
 */
public record PartitionTier(String prefix, long startOffset, List<RemoteSegment> segments) {
  public static final PartitionTier EMPTY = new PartitionTier("", 0, List.of());

  public PartitionTier {
    segments = List.copyOf(segments);
  }

  public boolean isEmpty() {
    return segments.isEmpty();
  }

  /** The offset after the last segment; 0 without segments. */
  public long endOffset() {
    return isEmpty() ? 0 : segments.getLast().nextOffset();
  }

  public boolean contains(long offset) {
    return startOffset <= offset && offset < endOffset();
  }

  public String key(RemoteSegment segment) {
    return segment.isInherited() ? segment.name() : prefix + segment.name();
  }

  /** The number of segments that end at or before an offset: the index of the one that holds it. */
  public int indexOf(long offset) {
    int low = 0;
    int high = segments.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (segments.get(middle).nextOffset() <= offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** The segment that holds an offset which this tier {@link #contains}. */
  public RemoteSegment segmentOf(long offset) {
    return segments.get(indexOf(offset));
  }

  /** The segments that end at or before an offset. */
  public List<RemoteSegment> before(long offset) {
    return segments.subList(0, indexOf(offset));
  }

  public PartitionTier with(RemoteSegment next) {
    List<RemoteSegment> more = new ArrayList<>(segments);
    more.add(next);
    return new PartitionTier(prefix, startOffset, more);
  }

  /** This tier with a later log start offset. */
  public PartitionTier from(long offset) {
    return offset >= endOffset()
        ? EMPTY
        : new PartitionTier(prefix, offset, segments.subList(indexOf(offset), segments.size()));
  }

  /** Counts the records in a range. In a part of a segment with gaps, it is an upper bound. */
  long recordsBetween(long fromOffset, long toOffset) {
    long from = Math.max(fromOffset, startOffset);
    long records = 0;
    for (RemoteSegment each : segments.subList(indexOf(from), segments.size())) {
      long offsets = Math.min(toOffset, each.nextOffset()) - Math.max(from, each.baseOffset());
      if (offsets <= 0) {
        break;
      }
      records += Math.min(offsets, each.recordCount());
    }
    return records;
  }
}
