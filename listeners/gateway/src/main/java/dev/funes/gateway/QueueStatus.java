package dev.funes.gateway;

/**
 * The state of a queue.
 *
 * @param ready the number of messages that wait for a consumer
 */
public record QueueStatus(String name, long ready, int consumers) {}
