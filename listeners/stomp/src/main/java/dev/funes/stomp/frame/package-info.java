/** Reads and writes STOMP frames. */
@NullMarked
package dev.funes.stomp.frame;

import org.jspecify.annotations.NullMarked;
