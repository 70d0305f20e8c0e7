/**
 * The queue operations of clients, on any node: validation, routing to the leaders of a queue's
 * partitions, and the sessions of consumers.
 */
@NullMarked
package dev.funes.broker.queue;

import org.jspecify.annotations.NullMarked;
