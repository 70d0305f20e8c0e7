package dev.funes.amqp.channel;

import dev.funes.amqp.wire.AmqpMethod;
import dev.funes.amqp.wire.ContentHeader;
import dev.funes.amqp.wire.WireReader;
import dev.funes.broker.quota.SpooledBody;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A method that has arrived completely.
 *
 * @param fields positioned after the ids of the method
 * @param content the message of {@code basic.publish}; null for other methods
 * @param heapBytes an estimate of the memory that the command holds
 * @param spooled the body, if it is not in the content yet
 */
record AmqpCommand(
    AmqpMethod method,
    WireReader fields,
    @Nullable Content content,
    int heapBytes,
    @Nullable SpooledBody spooled) {
  AmqpCommand(AmqpMethod method, WireReader fields, @Nullable Content content, int heapBytes) {
    this(method, fields, content, heapBytes, null);
  }

  /** Returns the publish with the body that was read from the spool. */
  AmqpCommand withBody(byte[] body) {
    return new AmqpCommand(
        method,
        fields,
        new Content(Objects.requireNonNull(content).header(), body),
        heapBytes + body.length);
  }

  /** A published message. The body is empty if the header declares one that is too large. */
  @SuppressWarnings("ArrayRecordComponent") // Contents are never compared.
  record Content(ContentHeader header, byte[] body) {}
}
