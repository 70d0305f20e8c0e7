package dev.funes.broker;

/**
 * What counts towards the length limits in one partition of a queue.
 *
 * @param records those that are ready, or in or behind an open transaction
 * @param bytes the size of the ready values; 0 unless the queue limits it
 * @param changing true if a consumer is about to take more records, or the queue is still reading
 *     some
 */
public record QueueBacklog(long records, long bytes, boolean changing) {}
