/** Finds messages and their copies, and derives their state in groups and queues. */
@NullMarked
package dev.funes.broker.trace;

import org.jspecify.annotations.NullMarked;
