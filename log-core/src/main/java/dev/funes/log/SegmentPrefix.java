package dev.funes.log;

import java.io.IOException;
import java.nio.file.Path;

/** Looks at a file that is to become a segment, or is one, without opening it as one. */
public final class SegmentPrefix {
  private SegmentPrefix() {}

  /**
   * What is whole from the start of a file.
   *
   * @param positionBytes where the last whole batch ends
   * @param headersCrc as in {@link SegmentPosition}
   * @param nextOffset after the last whole batch
   */
  public record Found(int positionBytes, int headersCrc, long nextOffset) {
    /** Whether it is just what a checkpoint recorded. */
    public boolean is(SegmentPosition recorded) {
      return positionBytes == recorded.positionBytes() && headersCrc == recorded.headersCrc();
    }
  }

  /** Where the segment of generation 0 with this base offset lies in a partition's directory. */
  public static Path file(Path partition, long baseOffset) {
    return SegmentFiles.log(partition, baseOffset);
  }

  /** Where a segment of a checkpoint lies in a partition's directory. */
  public static Path file(Path partition, SegmentPosition segment) {
    return SegmentFiles.log(partition, segment);
  }

  /** The index file of a segment; there when nothing is appended to the segment any more. */
  public static Path indexFile(Path segment) {
    return SegmentFiles.indexOf(segment);
  }

  /**
   * Walks the batches of a file up to the first that is not whole or that reaches beyond a
   * position. A file that grows meanwhile is fine.
   *
   * @param checksums whether to read every byte and not the headers alone
   */
  public static Found wholeBatches(Path file, long baseOffset, int positionMax, boolean checksums)
      throws IOException {
    try (BatchFile batches = BatchFile.open(file)) {
      BatchWalk walk = new BatchWalk(batches, batches.size(positionMax), baseOffset, checksums);
      walk.finish(); // What comes after it is not whole.
      return new Found(walk.position(), (int) walk.headersCrc().getValue(), walk.nextOffset());
    }
  }
}
