/** Delivers the messages of stored queues and transient queues to clients, and settles them. */
@NullMarked
package dev.funes.gateway.consume;

import org.jspecify.annotations.NullMarked;
