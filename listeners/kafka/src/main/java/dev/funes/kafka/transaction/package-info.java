/** The requests to a transaction coordinator, and those that list transactions. */
@NullMarked
package dev.funes.kafka.transaction;

import org.jspecify.annotations.NullMarked;
