package dev.funes.amqp.channel;

import dev.funes.amqp.message.InboundAmqpMessage;
import dev.funes.amqp.wire.AmqpProperty;
import dev.funes.amqp.wire.FieldValue;
import dev.funes.amqp.wire.ReplyCode;
import dev.funes.amqp.wire.WireReader;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A valid {@code basic.publish}.
 *
 * @param returnable the message as it was sent; null unless it is mandatory
 * @param importQueue the only queue that gets a message from a {@link CutoverShovel}; else null
 */
record BasicPublish(
    InboundAmqpMessage published,
    AmqpCommand.@Nullable Content returnable,
    int heapBytes,
    @Nullable String importQueue) {
  /**
   * Validates a command.
   *
   * @param replyAddress that of the channel's consumer of direct replies, if it has one
   */
  static BasicPublish of(AmqpCommand command, AmqpSession session, @Nullable String replyAddress) {
    WireReader in = command.fields();
    var _ = in.uint16(); // Reserved.
    String exchange = in.string();
    String routingKey = in.string();
    WireReader.Bits flags = in.bits(); // mandatory, immediate
    if (flags.has(1)) {
      throw ReplyCode.NOT_IMPLEMENTED.error("immediate=true");
    }
    AmqpCommand.Content content = Objects.requireNonNull(command.content());
    long bodyBytes = content.header().bodyBytes();
    if (bodyBytes > session.limits().recordBytesMax()) {
      throw ReplyCode.PRECONDITION_FAILED.error(
          "message size %d is larger than configured max size %d (record-bytes-max)"
              .formatted(bodyBytes, session.limits().recordBytesMax()));
    }
    Map<AmqpProperty, FieldValue> properties = content.header().properties();
    String importQueue = CutoverShovel.takeQueue(properties);
    if (importQueue == null) {
      checkUser(properties.get(AmqpProperty.USER_ID), session);
    }
    FieldValue replyTo = properties.get(AmqpProperty.REPLY_TO);
    if (replyTo != null && replyTo.asString().equals(ChannelConsumers.REPLY_QUEUE)) {
      if (replyAddress == null) {
        throw ReplyCode.PRECONDITION_FAILED.error("fast reply consumer does not exist");
      }
      properties.put(AmqpProperty.REPLY_TO, FieldValue.of(replyAddress));
    }
    return new BasicPublish(
            InboundAmqpMessage.of(exchange, routingKey, properties, content.body()),
            flags.has(0) ? content : null,
            command.heapBytes(),
            importQueue)
        .started(session);
  }

  /**
   * Starts the delay and the time to live, or starts them again. The delay of an imported message
   * has passed.
   */
  BasicPublish started(AmqpSession session) {
    boolean delays =
        importQueue == null
            && (!session.ignoresDelay()
                || session.gateway().isDelayedExchange(published.message().exchange()));
    return new BasicPublish(
        published.startedAt(session.clock().millis(), delays), returnable, heapBytes, importQueue);
  }

  private static void checkUser(@Nullable FieldValue claimed, AmqpSession session) {
    if (claimed != null && !session.userIds().test(claimed.asString())) {
      throw ReplyCode.PRECONDITION_FAILED.error(
          "user_id property set to '%s' but authenticated user was '%s'"
              .formatted(claimed.asString(), session.user()));
    }
  }
}
