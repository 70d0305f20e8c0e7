/** Gives cluster tests access to client internals. */
@NullMarked
package dev.funes.client;

import org.jspecify.annotations.NullMarked;
