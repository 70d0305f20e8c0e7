package dev.funes.transaction;

/**
 * The decision that a coordinator sends to each participant of a transaction.
 *
 * @param epoch the producer's epoch after the decision; participants reject older ones from now on
 * @param number identifies the transaction, and grows with each transaction of the producer id
 */
public record TransactionEnd(long producerId, short epoch, long number, boolean commit) {}
