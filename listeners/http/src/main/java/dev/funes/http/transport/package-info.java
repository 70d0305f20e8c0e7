/** Connections, on Netty. */
@NullMarked
package dev.funes.http.transport;

import org.jspecify.annotations.NullMarked;
