/**
 * What the handlers of all Kafka APIs share: their registration, the current request, and error
 * codes.
 */
@NullMarked
package dev.funes.kafka.api;

import org.jspecify.annotations.NullMarked;
