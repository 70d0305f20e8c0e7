package dev.funes.client;

/**
 * The location of an acknowledged record, which a majority of replicas have fsynced.
 *
 * @param topic the topic
 * @param partition the partition number
 * @param offset the record's offset
 * @param timestampMillis the record's timestamp in epoch milliseconds
 */
public record RecordPosition(String topic, int partition, long offset, long timestampMillis) {}
