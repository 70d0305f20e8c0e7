package dev.funes.log;

import java.nio.file.Path;
import java.util.List;

/** The result of verifying an entire segment. */
public sealed interface SegmentFinding {
  /** The segment was trimmed, replaced or deleted, or the log is closed. */
  record Gone() implements SegmentFinding {}

  /**
   * Every batch is intact.
   *
   * @param bytes the number of bytes read
   * @param indexRebuilt true if the index file was missing or corrupt, and was rebuilt
   */
  record Intact(long bytes, boolean indexRebuilt) implements SegmentFinding {}

  /**
   * Some batches are corrupt. The list may be incomplete, because the scan resumes at the next
   * index entry after each one.
   *
   * @param corruptions in file order; 1 to {@value #CORRUPTIONS_MAX}
   */
  record Corrupt(Path file, long bytes, List<BatchCorruption> corruptions)
      implements SegmentFinding {
    static final int CORRUPTIONS_MAX = 1_000;

    public Corrupt {
      corruptions = List.copyOf(corruptions);
    }
  }
}
