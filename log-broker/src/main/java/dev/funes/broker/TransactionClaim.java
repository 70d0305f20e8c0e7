package dev.funes.broker;

/**
 * The transaction that a batch belongs to. The producer id and epoch are in the batch.
 *
 * @param adds true if the write adds its partition to the transaction; false if the client must
 *     have added it before, as in Kafka's older protocol
 */
public record TransactionClaim(String transactionalId, boolean adds) {}
