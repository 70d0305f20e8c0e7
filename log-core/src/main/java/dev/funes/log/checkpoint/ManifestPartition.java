package dev.funes.log.checkpoint;

import dev.funes.log.LogSettings;
import dev.funes.log.PartitionCheckpoint;

/**
 * One partition in a checkpoint of its Raft group.
 *
 * @param topicId distinguishes the topic from a deleted one of the same name
 * @param partition the number within the topic, from 0
 * @param topicName valid as a file name
 * @param settings the settings at the time of the checkpoint
 * @param checkpoint the extent of the log
 * @param arrival the Raft index at which a move began to copy it here; 0 if it was created here
 */
public record ManifestPartition(
    long topicId,
    int partition,
    String topicName,
    LogSettings settings,
    PartitionCheckpoint checkpoint,
    long arrival) {
  /** A partition that was created in this Raft group. */
  public ManifestPartition(
      long topicId,
      int partition,
      String topicName,
      LogSettings settings,
      PartitionCheckpoint checkpoint) {
    this(topicId, partition, topicName, settings, checkpoint, 0);
  }
}
