/** Delivers the messages of stored queues and taps to clients, and settles them. */
@NullMarked
package dev.funes.gateway.consume;

import org.jspecify.annotations.NullMarked;
