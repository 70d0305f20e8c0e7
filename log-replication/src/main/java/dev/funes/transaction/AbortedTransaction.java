package dev.funes.transaction;

/**
 * An aborted transaction in one partition. Readers of committed records skip the producer's
 * transactional batches from the first offset to the marker.
 */
public record AbortedTransaction(long producerId, long firstOffset, long markerOffset) {}
