package dev.funes.replication.checkpoint;

/**
 * One file of a checkpoint that another node may copy.
 *
 * @param name its path relative to the Raft group's directory, with slashes
 * @param crc32c the checksum of the entire file
 */
public record CheckpointFile(String name, long sizeBytes, int crc32c) {}
