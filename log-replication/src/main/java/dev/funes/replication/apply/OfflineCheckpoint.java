package dev.funes.replication.apply;

import dev.funes.log.CorruptLogException;
import dev.funes.log.PartitionCheckpoint;
import dev.funes.log.checkpoint.Checkpoint;
import dev.funes.log.checkpoint.CheckpointStore;
import dev.funes.log.checkpoint.ManifestPartition;
import dev.funes.replication.checkpoint.Checkpointer;
import dev.funes.replication.disk.PartitionFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads a partition's state from a node's newest checkpoint, for tools that inspect its files. */
public final class OfflineCheckpoint {
  private OfflineCheckpoint() {}

  /**
   * Returns the checkpoint of the partition in a directory.
   *
   * @return {@link PartitionCheckpoint#EMPTY} if no checkpoint lists the partition yet; null if the
   *     directory is outside a node's layout, as a copy may be
   * @throws CorruptLogException if the checkpoint is corrupt
   */
  public static @Nullable PartitionCheckpoint of(Path partition) throws IOException {
    Path own = partition.toAbsolutePath().normalize();
    Path all = own.getParent();
    if (all == null || !all.endsWith(PartitionFiles.DIRECTORY)) {
      return null;
    }
    Checkpoint newest = newest(new CheckpointStore(all.resolveSibling(Checkpointer.CHECKPOINTS)));
    if (newest != null) {
      PartitionFiles files = new PartitionFiles(all);
      long index = newest.manifest().index();
      for (ManifestPartition each : newest.manifest().partitions()) {
        if (files.isListed(own, each, index)) {
          return each.checkpoint();
        }
      }
    }
    return PartitionCheckpoint.EMPTY;
  }

  /** Retries if a running node replaces the checkpoint during the read. */
  private static @Nullable Checkpoint newest(CheckpointStore store) throws IOException {
    while (true) {
      try {
        return store.newest();
      } catch (CorruptLogException e) {
        Path directory = e.file().getParent();
        if (directory == null || Files.exists(directory)) {
          throw e;
        }
      }
    }
  }
}
