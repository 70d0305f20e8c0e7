/** Drops, on a partition's leader, the records whose deduplication id was stored recently. */
@NullMarked
package dev.funes.broker.dedup;

import org.jspecify.annotations.NullMarked;
