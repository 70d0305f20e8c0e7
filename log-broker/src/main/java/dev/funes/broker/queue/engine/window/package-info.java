/**
 * The places of a partition's unsettled records: the window in memory, with its order by key, and
 * the waiting, blocked and dead rows on disk.
 */
@NullMarked
package dev.funes.broker.queue.engine.window;

import org.jspecify.annotations.NullMarked;
