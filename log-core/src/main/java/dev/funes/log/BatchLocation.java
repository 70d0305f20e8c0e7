package dev.funes.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;

/** Where fetched batches are in their segment file, so that they can be sent without a copy. */
public final class BatchLocation {
  private final Segment segment;
  private final int position;

  BatchLocation(Segment segment, int position) {
    this.segment = segment;
    this.position = position;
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
