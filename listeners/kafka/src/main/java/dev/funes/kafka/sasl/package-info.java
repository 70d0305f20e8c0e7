/** The SASL mechanisms. Kafka's classes parse the messages, and the broker verifies credentials. */
@NullMarked
package dev.funes.kafka.sasl;

import org.jspecify.annotations.NullMarked;
