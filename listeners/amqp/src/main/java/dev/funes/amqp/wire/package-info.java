/** The encoding of AMQP 0-9-1: frames, methods, field tables and properties. */
@NullMarked
package dev.funes.amqp.wire;

import org.jspecify.annotations.NullMarked;
