package dev.funes.chaos.fault;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A file that validates a simulated power loss: only its fsynced part may survive. */
final class PowerLossCanary {
  /**
   * A full block, so that the unsynced part starts a new one. Within a block, ext4 records the new
   * length immediately, and any later fsync persists it.
   */
  private static final int BYTES = 4096;

  private final Path file;

  private PowerLossCanary(Path file) {
    this.file = file;
  }

  /** Writes the first part, and fsyncs the file and its directory. */
  static PowerLossCanary place(Path directory) throws IOException {
    Path file = directory.resolve("canary");
    Files.deleteIfExists(file);
    try (FileChannel channel =
            FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileChannel parent = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.write(ByteBuffer.allocate(BYTES));
      channel.force(true);
      parent.force(true);
    }
    return new PowerLossCanary(file);
  }

  /** Appends the unsynced part, just before the power loss. */
  void writeUnsynced() throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.APPEND)) {
      channel.write(ByteBuffer.allocate(BYTES));
    }
  }

  /** Verifies the file after the power loss. */
  void verify() throws IOException {
    if (!Files.exists(file)) {
      throw new NoEvidenceException(file + " was fsynced but is missing");
    }
    long size = Files.size(file);
    if (size != BYTES) {
      throw new NoEvidenceException(
          "%s has %d bytes but %d were fsynced, so the power loss was not simulated correctly"
              .formatted(file, size, BYTES));
    }
  }
}
