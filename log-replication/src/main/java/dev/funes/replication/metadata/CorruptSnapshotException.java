package dev.funes.replication.metadata;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown if the snapshot of the metadata Raft group is corrupt. */
public final class CorruptSnapshotException extends IOException {

  private static final long serialVersionUID = 1;

  CorruptSnapshotException(Path file, RuntimeException cause) {
    super(file + " is corrupt: " + cause.getMessage(), cause);
  }
}
