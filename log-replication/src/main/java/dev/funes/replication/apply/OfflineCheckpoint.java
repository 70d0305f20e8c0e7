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

/** What a node's newest checkpoint says of a partition; for tools that look at its files. */
public final class OfflineCheckpoint {
  private OfflineCheckpoint() {}

  /**
   * Of the partition in a directory: {@link PartitionCheckpoint#EMPTY} when it came after the
   * checkpoint or there is none yet, and null when the directory is not in a node's place for it,
   * such as that of a copy.
   *
   * @throws CorruptLogException when the checkpoint is damaged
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

  /** A node that runs may delete it for a newer one just now. */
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
