package dev.funes.replication.metadata;

import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.TermIndexed;
import dev.funes.replication.checkpoint.CheckpointCopies;
import dev.funes.replication.checkpoint.CheckpointListing;
import dev.funes.replication.checkpoint.RemoteCheckpoints;
import dev.funes.replication.disk.DirectoryOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Copies the metadata snapshot between nodes. It is one small file and arrives in one response. The
 * copy is fsynced next to the local snapshot, and then replaces it by an atomic rename.
 */
final class MetadataCopy {

  private static final String ARRIVED = MetadataSnapshot.FILE + ".arrived";
  private static final String COPIED = "copied-";

  private final Path directory;

  /**
   * @param directory the directory of the metadata Raft group
   */
  MetadataCopy(Path directory) {
    this.directory = directory;
  }

  /** Returns the local snapshot for another node, or null if there is none yet. */
  @Nullable CheckpointListing listing() throws IOException {
    Path file = directory.resolve(MetadataSnapshot.FILE);
    byte[] bytes;
    try {
      bytes = Files.readAllBytes(file);
    } catch (NoSuchFileException e) {
      return null;
    }
    TermIndexed at = MetadataSnapshot.decode(bytes, file).at();
    return new CheckpointListing(at.term(), at.index(), ByteBuffer.wrap(bytes), List.of());
  }

  /** Downloads the other node's snapshot. Returns null unless it is newer than the local one. */
  @Nullable TermIndexed copy(
      RemoteCheckpoints remote, CheckpointCopies.Running running, TermIndexed own)
      throws IOException {
    CheckpointListing listing = remote.describe(running.from(), RaftGroupId.METADATA);
    if (listing == null || listing.index() <= own.index()) {
      return null;
    }
    ByteBuffer content = listing.manifest().duplicate();
    running.total(content.remaining());
    byte[] bytes = new byte[content.remaining()];
    content.get(bytes);
    Path arrived = directory.resolve(ARRIVED);
    TermIndexed at = MetadataSnapshot.decode(bytes, arrived).at();
    Path arriving = directory.resolve(ARRIVED + ".tmp");
    try (FileChannel out =
        FileChannel.open(
            arriving,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      running.receive(bytes.length);
      ByteBuffer left = ByteBuffer.wrap(bytes);
      while (left.hasRemaining()) {
        out.write(left);
      }
      DirectoryOperations.fsync(out, arriving);
    }
    DirectoryOperations.move(arriving, arrived);
    return at;
  }

  /** Installs the downloaded snapshot if it is newer than the local one; otherwise returns null. */
  @Nullable MetadataSnapshot finish(TermIndexed own) throws IOException {
    Path arrived = directory.resolve(ARRIVED);
    if (!Files.exists(arrived)) {
      return null;
    }
    MetadataSnapshot copied = MetadataSnapshot.decode(Files.readAllBytes(arrived), arrived);
    if (copied.at().index() <= own.index()) {
      Files.delete(arrived);
      return null;
    }
    for (Path each : DirectoryOperations.list(directory)) {
      if (String.valueOf(each.getFileName()).startsWith(COPIED)) {
        Files.delete(each);
      }
    }
    markCopied(copied.at()); // Mark first, or the Raft log would appear to have a gap.
    DirectoryOperations.move(arrived, directory.resolve(MetadataSnapshot.FILE));
    return copied;
  }

  void markCopied(TermIndexed at) throws IOException {
    Files.write(mark(at), new byte[0]);
    DirectoryOperations.fsyncDirectory(directory);
  }

  /** Returns true if the snapshot at this index came from another node. */
  boolean isCopied(TermIndexed at) {
    return Files.exists(mark(at));
  }

  private Path mark(TermIndexed at) {
    return directory.resolve(COPIED + at.index());
  }
}
