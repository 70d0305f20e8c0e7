/** The listener for STOMP clients. */
@NullMarked
package dev.funes.stomp;

import org.jspecify.annotations.NullMarked;
