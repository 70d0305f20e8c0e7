package dev.funes.amqp.channel;

import dev.funes.amqp.wire.AmqpMethod;
import dev.funes.amqp.wire.ContentHeader;
import dev.funes.amqp.wire.WireReader;
import org.jspecify.annotations.Nullable;

/**
 * A method that has arrived completely.
 *
 * @param fields positioned after the ids of the method
 * @param content the message of {@code basic.publish}; null for other methods
 * @param heapBytes an estimate of the memory that the command holds
 */
record AmqpCommand(AmqpMethod method, WireReader fields, @Nullable Content content, int heapBytes) {
  /** A published message. The body is empty if the header declares one that is too large. */
  @SuppressWarnings("ArrayRecordComponent") // Contents are never compared.
  record Content(ContentHeader header, byte[] body) {}
}
