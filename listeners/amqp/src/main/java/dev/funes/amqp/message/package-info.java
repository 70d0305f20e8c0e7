/** Converts the properties of AMQP messages to record headers, and back. */
@NullMarked
package dev.funes.amqp.message;

import org.jspecify.annotations.NullMarked;
