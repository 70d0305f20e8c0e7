package dev.funes.client;

/**
 * The records of a partition that are only in the object store.
 *
 * @param localStartOffset the offset after them, which is the first one on the nodes
 * @param sizeBytes the size of their segments. {@link PartitionDescription#sizeBytes} excludes it
 */
public record RemoteRecords(long localStartOffset, long sizeBytes) {}
