/** Checks topics and their changes against the queues, exchanges and subscribers that use them. */
@NullMarked
package dev.funes.broker.dependants;

import org.jspecify.annotations.NullMarked;
