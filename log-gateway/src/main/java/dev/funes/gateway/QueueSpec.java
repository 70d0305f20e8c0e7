package dev.funes.gateway;

/**
 * What a client declares about a queue.
 *
 * @param durable is only compared with later declarations: every queue that is not exclusive
 *     survives restarts
 * @param exclusive true if the queue belongs to one connection and ends with it
 * @param autoDelete true if the queue is deleted when its last consumer leaves
 */
public record QueueSpec(
    String name,
    boolean durable,
    boolean exclusive,
    boolean autoDelete,
    QueueArguments arguments) {}
