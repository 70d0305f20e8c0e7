package dev.funes.replication.backup;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

import dev.funes.log.checkpoint.CheckpointManifest;
import dev.funes.log.checkpoint.CheckpointStore;
import dev.funes.raft.TermIndexed;
import dev.funes.replication.checkpoint.Checkpointer;
import dev.funes.replication.disk.DirectoryOperations;
import dev.funes.replication.disk.PartitionFiles;
import dev.funes.state.KeyedState;
import dev.funes.store.ByteSource;
import dev.funes.store.ObjectStore;
import dev.funes.store.backup.BackupChunks;
import dev.funes.store.backup.BackupFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes one replica of a data Raft group as a copied checkpoint. All replicas get the same state,
 * and every step can be repeated.
 */
record GroupRestore(BackupChunks chunks, List<BackupFile> files, Path directory) {

  /** Returns the term and index of the checkpoint. */
  TermIndexed run(
      @Nullable ObjectStore tier,
      RestoredCheckpoint checkpoint,
      long termsSkipped,
      LongConsumer progress)
      throws IOException {
    Path staged = directory.resolve("restore.tmp");
    for (BackupFile file : files) {
      if (TierFiles.isOfTier(file)) {
        TierFiles.restore(chunks, file, requireNonNull(tier), checkpoint.namespace(), progress);
      } else {
        boolean isSegment = file.name().startsWith(PartitionFiles.DIRECTORY + "/");
        download(file, (isSegment ? directory : staged).resolve(file.name()), progress);
      }
    }
    CheckpointManifest manifest =
        CheckpointStore.manifest(staged.resolve(CheckpointStore.MANIFEST));
    return checkpoint.write(
        directory,
        staged,
        new CheckpointManifest(
            manifest.term() + termsSkipped,
            manifest.index(),
            manifest.timeMillis(),
            manifest.partitions()));
  }

  /** Downloads only the keyed state, and opens it. */
  KeyedState openState() throws IOException {
    for (BackupFile file : files) {
      if (file.name().startsWith(Checkpointer.STATE + "/")) {
        download(file, directory.resolve(file.name()), _ -> {});
      }
    }
    return KeyedState.restore(directory.resolve(Checkpointer.STATE), directory.resolve("opened"));
  }

  void download(BackupFile file, Path path, LongConsumer progress) throws IOException {
    Files.createDirectories(path.resolveSibling(""));
    try (FileChannel channel = FileChannel.open(path, CREATE, READ, WRITE)) {
      for (int i = 0; i < file.chunks().size(); i++) {
        long position = (long) i * BackupFile.CHUNK_BYTES;
        if (!holds(channel, position, file, i)) {
          ByteBuffer chunk = ByteBuffer.wrap(chunks.read(file, i));
          while (chunk.hasRemaining()) {
            channel.write(chunk, position + chunk.position());
          }
        }
        progress.accept(file.chunkBytes(i));
      }
      channel.truncate(file.sizeBytes());
      DirectoryOperations.fsync(channel, path);
    }
  }

  /** Whether an interrupted restore has written a chunk. */
  private static boolean holds(FileChannel channel, long position, BackupFile file, int index)
      throws IOException {
    if (channel.size() < position + file.chunkBytes(index)) {
      return false;
    }
    byte[] found = new byte[file.chunkBytes(index)];
    ByteSource.of(channel).read(position, ByteBuffer.wrap(found));
    return BackupChunks.hash(found).equals(file.chunks().get(index));
  }
}
