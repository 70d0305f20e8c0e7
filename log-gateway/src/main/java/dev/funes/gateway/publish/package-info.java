/** Appends messages to the topics that they are routed to. */
@NullMarked
package dev.funes.gateway.publish;

import org.jspecify.annotations.NullMarked;
