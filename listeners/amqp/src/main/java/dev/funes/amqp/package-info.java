/** The listener for AMQP 0-9-1 clients. */
@NullMarked
package dev.funes.amqp;

import org.jspecify.annotations.NullMarked;
