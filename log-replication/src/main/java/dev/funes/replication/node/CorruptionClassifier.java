package dev.funes.replication.node;

import dev.funes.log.CorruptLogException;
import dev.funes.raft.CorruptRaftLogException;
import dev.funes.replication.metadata.CorruptSnapshotException;
import dev.funes.state.CorruptStateException;
import java.nio.file.NoSuchFileException;

/**
 * Distinguishes corruption, which another replica can repair, from failures such as a full or
 * unreadable disk.
 */
final class CorruptionClassifier {

  private CorruptionClassifier() {}

  static boolean isCorruption(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof CorruptLogException
          || each instanceof CorruptRaftLogException
          || each instanceof CorruptStateException
          || each instanceof CorruptSnapshotException
          || each instanceof NoSuchFileException) {
        return true;
      }
    }
    return false;
  }
}
