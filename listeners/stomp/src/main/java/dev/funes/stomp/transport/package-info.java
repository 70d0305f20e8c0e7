/** STOMP connections: login, heartbeats, receipts and errors. */
@NullMarked
package dev.funes.stomp.transport;

import org.jspecify.annotations.NullMarked;
