package dev.funes.transaction;

/**
 * The latest transaction of one producer id in a consumer group.
 *
 * @param offsetCount the offsets that the open transaction has staged, including superseded ones
 * @param timeMillis when the slot last changed
 */
public record GroupSlot(short epoch, long number, boolean open, int offsetCount, long timeMillis) {}
