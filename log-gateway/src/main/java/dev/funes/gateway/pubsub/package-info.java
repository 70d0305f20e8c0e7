/**
 * Delivers the records of {@code amq.topic}, and its retained messages, to a node's subscribers.
 */
@NullMarked
package dev.funes.gateway.pubsub;

import org.jspecify.annotations.NullMarked;
