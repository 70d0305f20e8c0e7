/** AMQP connections: the handshake, heartbeats, flow control and closing. */
@NullMarked
package dev.funes.amqp.transport;

import org.jspecify.annotations.NullMarked;
