package dev.funes.log;

/**
 * A place where batches go in a partition's log.
 *
 * @param segment base offset of the segment
 * @param position byte in its file, from 0
 */
public record AppendPlace(long segment, int position) {
  public AppendPlace {
    if (segment < 0 || position < 0) {
      throw new IllegalArgumentException(
          "expected a segment and a position from 0 on, was " + segment + " and " + position);
    }
  }

  /** The place behind so many bytes. */
  public AppendPlace plus(int bytes) {
    return new AppendPlace(segment, Math.addExact(position, bytes));
  }
}
