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
 */
public record ManifestPartition(
    long topicId,
    int partition,
    String topicName,
    LogSettings settings,
    PartitionCheckpoint checkpoint) {}
