package dev.funes.replication.checkpoint;

import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.disk.DirectoryOperations;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Downloads one file of a checkpoint. */
final class CopiedFile {

  private CopiedFile() {}

  /**
   * Truncates a file at a position, downloads the rest and fsyncs it.
   *
   * @return the new size of the file
   */
  static long receive(
      RemoteCheckpoints remote,
      CheckpointCopies.Running running,
      RaftGroupId group,
      long index,
      String name,
      Path file,
      long from)
      throws IOException {
    try (FileChannel out =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      out.truncate(from);
      out.position(from);
      remote.read(
          running.from(),
          group,
          index,
          name,
          from,
          bytes -> {
            running.receive(bytes.remaining());
            while (bytes.hasRemaining()) {
              out.write(bytes);
            }
          });
      DirectoryOperations.fsync(out, file);
      return out.position();
    }
  }

  /** Downloads a file unless an intact copy exists. Deletes a corrupt download. */
  static void copy(
      RemoteCheckpoints remote,
      CheckpointCopies.Running running,
      RaftGroupId group,
      long index,
      CheckpointFile wanted,
      Path file)
      throws IOException {
    if (Files.exists(file)
        && Files.size(file) == wanted.sizeBytes()
        && CheckpointPins.crc(file) == wanted.crc32c()) {
      running.addProgress(wanted.sizeBytes());
      return;
    }
    long size = receive(remote, running, group, index, wanted.name(), file, 0);
    if (size != wanted.sizeBytes() || CheckpointPins.crc(file) != wanted.crc32c()) {
      Files.delete(file);
      throw new IOException("node " + running.from() + " sent a corrupt copy of " + wanted.name());
    }
  }
}
