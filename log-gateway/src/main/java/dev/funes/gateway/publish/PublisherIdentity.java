package dev.funes.gateway.publish;

/** The producer id and epoch under which a partition publisher numbers its records from 0. */
record PublisherIdentity(long producerId, short epoch) {}
