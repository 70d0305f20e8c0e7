/** Produce, Fetch, ListOffsets and producer ids. */
@NullMarked
package dev.funes.kafka.log;

import org.jspecify.annotations.NullMarked;
