package dev.funes.replication.disk;

import java.io.IOException;
import java.io.Serial;
import java.nio.file.Path;

/**
 * Thrown when an fsync fails. The kernel may have dropped the data and would report a retry as
 * successful, so the node must stop.
 */
public final class FsyncFailedException extends IOException {

  @Serial private static final long serialVersionUID = 1;

  FsyncFailedException(Path file, IOException cause) {
    super(file + " could not be made durable: " + cause.getMessage(), cause);
  }
}
