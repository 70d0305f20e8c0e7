/** The requests to a state machine other than leases and settlements, one class for each. */
@NullMarked
package dev.funes.broker.queue.engine.call;

import org.jspecify.annotations.NullMarked;
