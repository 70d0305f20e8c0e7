package dev.funes.log;

import java.io.IOException;
import java.nio.file.Path;

/** Inspects a segment file, or a partial copy of one, without opening a {@link Segment}. */
public final class SegmentPrefix {
  private SegmentPrefix() {}

  /**
   * The intact prefix of a file.
   *
   * @param positionBytes the end of the last intact batch
   * @param headersCrc as in {@link SegmentPosition}
   * @param nextOffset the offset after the last intact batch
   */
  public record Found(int positionBytes, int headersCrc, long nextOffset) {
    /** Returns true if the prefix is exactly what a checkpoint recorded. */
    public boolean is(SegmentPosition recorded) {
      return positionBytes == recorded.positionBytes() && headersCrc == recorded.headersCrc();
    }
  }

  /** Returns the path of the generation 0 segment with this base offset. */
  public static Path file(Path partition, long baseOffset) {
    return SegmentFiles.log(partition, baseOffset);
  }

  /** Returns the path of a checkpointed segment. */
  public static Path file(Path partition, SegmentPosition segment) {
    return SegmentFiles.log(partition, segment);
  }

  /** Returns the path of a segment's index file, which exists once the segment is sealed. */
  public static Path indexFile(Path segment) {
    return SegmentFiles.indexOf(segment);
  }

  /**
   * Scans a file up to the first batch that is invalid or extends beyond {@code positionMax}. The
   * file may grow concurrently.
   *
   * @param checksums true to verify every byte, false to read only the headers
   */
  public static Found intactBatches(Path file, long baseOffset, int positionMax, boolean checksums)
      throws IOException {
    try (BatchFile batches = BatchFile.open(file)) {
      BatchWalk walk = new BatchWalk(batches, batches.size(positionMax), baseOffset, checksums);
      walk.finish(); // A problem only ends the prefix.
      return new Found(walk.position(), (int) walk.headersCrc().getValue(), walk.nextOffset());
    }
  }
}
