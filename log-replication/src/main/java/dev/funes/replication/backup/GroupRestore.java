package dev.funes.replication.backup;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

import dev.funes.cluster.PartitionId;
import dev.funes.log.checkpoint.CheckpointManifest;
import dev.funes.log.checkpoint.CheckpointStore;
import dev.funes.log.checkpoint.ManifestPartition;
import dev.funes.raft.TermIndexed;
import dev.funes.replication.apply.MoveStates;
import dev.funes.replication.checkpoint.CheckpointSwitch;
import dev.funes.replication.checkpoint.Checkpointer;
import dev.funes.replication.disk.DirectoryOperations;
import dev.funes.replication.disk.PartitionFiles;
import dev.funes.replication.tier.TierRows;
import dev.funes.state.CommittedOffset;
import dev.funes.state.GroupOffset;
import dev.funes.state.KeyedState;
import dev.funes.state.StateChanges;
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
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes one replica of a data Raft group as a copied checkpoint. All replicas get the same state,
 * and every step can be repeated.
 */
record GroupRestore(BackupChunks chunks, List<BackupFile> files, Path directory) {
  private static final int EPOCH_UNKNOWN = -1;

  /**
   * Returns the term and index of the checkpoint.
   *
   * @param formerNamespaces gives those in which a partition has objects of another Raft group
   */
  TermIndexed run(
      @Nullable ObjectStore tier,
      String namespace,
      Function<PartitionId, List<String>> formerNamespaces,
      Map<PartitionId, Long> endOffsets,
      LongConsumer progress)
      throws IOException {
    Path staged = directory.resolve("restore.tmp");
    for (BackupFile file : files) {
      if (TierFiles.isOfTier(file)) {
        TierFiles.restore(chunks, file, requireNonNull(tier), namespace, progress);
      } else {
        boolean isSegment = file.name().startsWith(PartitionFiles.DIRECTORY + "/");
        download(file, (isSegment ? directory : staged).resolve(file.name()), progress);
      }
    }
    CheckpointManifest manifest =
        CheckpointStore.manifest(staged.resolve(CheckpointStore.MANIFEST));
    PartitionFiles partitions = new PartitionFiles(directory.resolve(PartitionFiles.DIRECTORY));
    for (ManifestPartition each : manifest.partitions()) {
      Files.createDirectories(partitions.directory(each));
    }
    CheckpointStore store = new CheckpointStore(directory.resolve(Checkpointer.CHECKPOINTS));
    Path checkpoint = store.prepare(manifest.index());
    try (KeyedState state =
        KeyedState.restore(staged.resolve(Checkpointer.STATE), staged.resolve("adjusted"))) {
      adjust(state, namespace, formerNamespaces, endOffsets);
      state.checkpoint(checkpoint.resolve(Checkpointer.STATE));
    }
    Files.createFile(checkpoint.resolve(CheckpointSwitch.COPIED));
    store.commit(manifest.index(), manifest);
    DirectoryOperations.deleteTree(staged);
    DirectoryOperations.fsyncTree(directory);
    return new TermIndexed(manifest.term(), manifest.index());
  }

  private void adjust(
      KeyedState state,
      String namespace,
      Function<PartitionId, List<String>> formerNamespaces,
      Map<PartitionId, Long> endOffsets)
      throws IOException {
    try (StateChanges changes = state.changes()) {
      // In the source's namespace, each cluster would delete the other's objects as orphans.
      if (files.stream().anyMatch(TierFiles::isOfTier)) {
        TierRows.setNamespace(changes.rows(), namespace);
      } else {
        TierRows.clearNamespace(changes.rows());
      }
      TierRows.adoptInherited(state.rows(), changes.rows());
      MoveStates.replaceNamespaces(state.rows(), changes.rows(), formerNamespaces);
      // A backup shows one instant, but a client may have committed an offset beyond the end.
      for (String group : state.groups()) {
        for (GroupOffset each : state.offsets(group)) {
          long end = endOffsets.getOrDefault(new PartitionId(each.topicId(), each.partition()), 0L);
          CommittedOffset offset = each.offset();
          if (offset.offset() > end) {
            changes.putOffset(
                group,
                each.topicId(),
                each.partition(),
                new CommittedOffset(
                    end, EPOCH_UNKNOWN, offset.metadata(), offset.commitTimeMillis()));
          }
        }
      }
      state.write(changes, state.appliedIndex());
    }
  }

  private void download(BackupFile file, Path path, LongConsumer progress) throws IOException {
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
