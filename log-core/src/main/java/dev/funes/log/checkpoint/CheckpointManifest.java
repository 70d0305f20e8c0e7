package dev.funes.log.checkpoint;

import java.util.List;

/**
 * Describes the content of a Raft group's checkpoint.
 *
 * @param term the term of the last applied entry
 * @param index the index of the last applied entry
 * @param timeMillis when the checkpoint was taken, by the clock of the node that took it
 * @param partitions every partition of the Raft group
 */
public record CheckpointManifest(
    long term, long index, long timeMillis, List<ManifestPartition> partitions) {
  public CheckpointManifest {
    partitions = List.copyOf(partitions);
  }
}
