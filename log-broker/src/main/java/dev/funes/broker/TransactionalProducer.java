package dev.funes.broker;

/** The producer that a request of a transaction claims to come from. */
public record TransactionalProducer(String transactionalId, long producerId, short epoch) {}
