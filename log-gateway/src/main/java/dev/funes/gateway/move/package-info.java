/** Tasks that move the messages of a dead-letter queue to other queues. */
@NullMarked
package dev.funes.gateway.move;

import org.jspecify.annotations.NullMarked;
