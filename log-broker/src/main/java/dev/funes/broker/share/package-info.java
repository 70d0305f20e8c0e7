/** The stored form of Kafka's share groups, which the Kafka listener and mirrors both write. */
@NullMarked
package dev.funes.broker.share;

import org.jspecify.annotations.NullMarked;
