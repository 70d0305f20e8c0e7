package dev.funes.replication.checkpoint;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Describes a checkpoint to a node that copies it.
 *
 * @param term the Raft term of the last applied entry
 * @param index the Raft index of the last applied entry
 * @param manifest the manifest of a data Raft group, or the entire metadata snapshot, as stored on
 *     disk
 * @param files the files of the keyed state; the manifest lists the segments
 */
public record CheckpointListing(
    long term, long index, ByteBuffer manifest, List<CheckpointFile> files) {

  public CheckpointListing {
    files = List.copyOf(files);
  }
}
