/**
 * The listener for Kafka clients. It translates Kafka requests into calls to the broker and holds
 * no state of its own beyond that of its connections.
 */
@NullMarked
package dev.funes.kafka;

import org.jspecify.annotations.NullMarked;
