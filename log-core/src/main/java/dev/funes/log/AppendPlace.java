package dev.funes.log;

/**
 * A write position in a partition's log.
 *
 * @param segment the segment's base offset
 * @param position the byte position in its file
 */
public record AppendPlace(long segment, int position) {
  public AppendPlace {
    if (segment < 0 || position < 0) {
      throw new IllegalArgumentException(
          "expected a segment and a position from 0 on, was " + segment + " and " + position);
    }
  }

  public AppendPlace plus(int bytes) {
    return new AppendPlace(segment, Math.addExact(position, bytes));
  }
}
