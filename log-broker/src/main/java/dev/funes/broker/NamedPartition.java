package dev.funes.broker;

/** A partition as a client names it. It need not exist. */
public record NamedPartition(String topic, int partition) {}
