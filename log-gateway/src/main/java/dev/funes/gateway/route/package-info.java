/** An index of exchanges, bindings and queues, and the routing of messages through it. */
@NullMarked
package dev.funes.gateway.route;

import org.jspecify.annotations.NullMarked;
