/** Maps STOMP's destinations and headers to those of the gateway. */
@NullMarked
package dev.funes.stomp.message;

import org.jspecify.annotations.NullMarked;
