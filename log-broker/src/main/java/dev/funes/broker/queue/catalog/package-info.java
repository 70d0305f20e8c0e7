/** The definitions of queues: their validation, their changes, and a cache on every node. */
@NullMarked
package dev.funes.broker.queue.catalog;

import org.jspecify.annotations.NullMarked;
