package dev.funes.log;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Data that a checkpoint covers is corrupt. These bytes were durable, so they are not a torn tail
 * and must not be truncated. The node must not serve the file until it is repaired from another
 * replica.
 */
public final class CorruptLogException extends IOException {
  private static final long serialVersionUID = 1;

  private final transient Path file;
  private final long position;

  public CorruptLogException(Path file, long position, String problem) {
    super(file + " is corrupt at byte " + position + ": " + problem);
    this.file = file;
    this.position = position;
  }

  /** Returns the corrupt or missing file. */
  public Path file() {
    return file;
  }

  /** Returns the byte position of the invalid batch or field. */
  public long position() {
    return position;
  }
}
