package dev.funes.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;

/** Where fetched batches are in their segment file, so that they can be sent without a copy. */
public final class BatchLocation {
  private final Segment segment;
  private final int position;
  private final long logStartOffset; // When the batches were read.

  BatchLocation(Segment segment, int position, long logStartOffset) {
    this.logStartOffset = logStartOffset;
    this.segment = segment;
    this.position = position;
  }

  /** The generation of the segment; 0 unless compaction has rewritten it. */
  public long generation() {
    return segment.generation();
  }

  /** Whether no swap or trim has removed an offset from {@code firstOffset} on since the read. */
  @SuppressWarnings("ReferenceEquality") // A swap installs another object.
  boolean isIn(LogView view, long firstOffset) {
    return view.startOffset() <= Math.max(logStartOffset, firstOffset)
        && !view.segments().isEmpty()
        && view.segments().get(view.segmentOf(firstOffset)) == segment;
  }

  public int position() {
    return position;
  }

  /**
   * Opens the file for reading; the caller closes it. The batches never change, but the file
   * becomes shorter once the segment has been deleted.
   *
   * @throws IllegalStateException if the segment is closed
   * @throws UncheckedIOException if the file cannot be opened
   */
  public FileChannel open() {
    try {
      FileChannel file = FileChannel.open(segment.file());
      if (!segment.isClosed()) {
        return file;
      }
      file.close(); // The name may belong to another file now.
    } catch (IOException e) {
      if (!segment.isClosed()) {
        throw new UncheckedIOException(e);
      }
    }
    throw new IllegalStateException(segment.file() + " is closed");
  }
}
