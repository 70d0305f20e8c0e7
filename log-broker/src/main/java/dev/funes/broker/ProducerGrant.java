package dev.funes.broker;

/**
 * The identity of a new idempotent producer.
 *
 * @param batchBytesMax the largest batch that the allocating node accepts
 */
public record ProducerGrant(long producerId, int producerEpoch, int batchBytesMax) {}
