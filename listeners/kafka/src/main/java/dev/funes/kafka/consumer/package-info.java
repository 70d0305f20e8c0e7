/** Membership through the consumer protocol of KIP-848, on the native coordinator. */
@NullMarked
package dev.funes.kafka.consumer;

import org.jspecify.annotations.NullMarked;
