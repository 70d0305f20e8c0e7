/**
 * Connections: framing, the order of requests and responses, flow control and version negotiation.
 */
@NullMarked
package dev.funes.kafka.transport;

import org.jspecify.annotations.NullMarked;
