/** AMQP channels: translates their methods to calls of the gateway. */
@NullMarked
package dev.funes.amqp.channel;

import org.jspecify.annotations.NullMarked;
