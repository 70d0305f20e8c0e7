package dev.funes.broker;

import java.util.OptionalLong;

/**
 * A transaction that is open in one partition.
 *
 * @param firstOffset the offset of its first record there; empty if it has none yet
 * @param joinedMillis when the partition joined the transaction
 */
public record PartitionTransaction(
    long producerId, short epoch, OptionalLong firstOffset, long joinedMillis) {}
