package dev.funes.amqp.channel;

import dev.funes.amqp.message.Published;
import dev.funes.amqp.wire.Field;
import dev.funes.amqp.wire.Property;
import dev.funes.amqp.wire.ReplyCode;
import dev.funes.amqp.wire.WireReader;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A valid {@code basic.publish}.
 *
 * @param returnable the message as it was sent; null unless it is mandatory
 */
record Publish(Published published, Command.@Nullable Content returnable, int heapBytes) {
  /**
   * Validates a command.
   *
   * @param replyAddress that of the channel's consumer of direct replies, if it has one
   */
  static Publish of(Command command, Session session, @Nullable String replyAddress) {
    WireReader in = command.fields();
    var _ = in.uint16(); // Reserved.
    String exchange = in.string();
    String routingKey = in.string();
    WireReader.Bits flags = in.bits(); // mandatory, immediate
    if (flags.has(1)) {
      throw ReplyCode.NOT_IMPLEMENTED.error("immediate=true");
    }
    Command.Content content = Objects.requireNonNull(command.content());
    long bodyBytes = content.header().bodyBytes();
    if (bodyBytes > session.limits().recordBytesMax()) {
      throw ReplyCode.PRECONDITION_FAILED.error(
          "message size %d is larger than configured max size %d (record-bytes-max)"
              .formatted(bodyBytes, session.limits().recordBytesMax()));
    }
    Map<Property, Field> properties = content.header().properties();
    checkUser(properties.get(Property.USER_ID), session.user());
    Field replyTo = properties.get(Property.REPLY_TO);
    if (replyTo != null && replyTo.asString().equals(Consumers.REPLY_QUEUE)) {
      if (replyAddress == null) {
        throw ReplyCode.PRECONDITION_FAILED.error("fast reply consumer does not exist");
      }
      properties.put(Property.REPLY_TO, Field.of(replyAddress));
    }
    return new Publish(
        Published.of(exchange, routingKey, properties, content.body(), session.clock().millis()),
        flags.has(0) ? content : null,
        command.heapBytes());
  }

  private static void checkUser(@Nullable Field claimed, String user) {
    if (claimed != null && !claimed.equals(Field.of(user))) {
      throw ReplyCode.PRECONDITION_FAILED.error(
          "user_id property set to '%s' but authenticated user was '%s'"
              .formatted(claimed.asString(), user));
    }
  }
}
