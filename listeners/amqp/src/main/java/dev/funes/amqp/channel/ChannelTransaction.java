package dev.funes.amqp.channel;

import dev.funes.amqp.wire.AmqpMethod;
import dev.funes.amqp.wire.ContentHeader;
import dev.funes.amqp.wire.ReplyCode;
import dev.funes.amqp.wire.WireReader;
import dev.funes.amqp.wire.WireWriter;
import dev.funes.broker.quota.SpoolAccount;
import dev.funes.broker.quota.UncommittedMessages;
import dev.funes.gateway.Disposition;
import dev.funes.gateway.Message;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** What a channel in transaction mode has sent since its last commit or rollback. */
final class ChannelTransaction {
  final Map<Disposition, List<UnackedDeliveries.Entry>> acknowledged =
      new EnumMap<>(Disposition.class);
  final UncommittedMessages publishes;

  ChannelTransaction(SpoolAccount spool) {
    this.publishes = new UncommittedMessages(spool);
  }

  /**
   * Keeps a publish in the form that {@link #command} reads.
   *
   * @param content has the address of the channel in place of the name for direct replies
   */
  void add(BasicPublish publish, AmqpCommand.Content content) {
    Message message = publish.published().message();
    WireWriter head =
        new WireWriter()
            .longBytes(content.header().write().toBytes())
            .uint16(0)
            .string(message.exchange())
            .string(message.routingKey())
            .bit(publish.returnable() != null);
    publishes
        .add(head.toBytes(), content.body())
        .ifPresent(limit -> {
          throw ReplyCode.PRECONDITION_FAILED.error(limit);
        });
  }

  static AmqpCommand command(UncommittedMessages.Loaded stored) {
    WireReader fields = new WireReader(stored.head());
    var content = new AmqpCommand.Content(ContentHeader.read(fields.longBytes()), stored.body());
    return new AmqpCommand(
        AmqpMethod.BASIC_PUBLISH, fields, content, stored.head().length + stored.body().length);
  }

  void add(List<UnackedDeliveries.Entry> entries, Disposition disposition) {
    acknowledged.computeIfAbsent(disposition, _ -> new ArrayList<>()).addAll(entries);
  }

  long heapBytes() {
    return publishes.heapBytes();
  }

  void clear() {
    publishes.clear();
    acknowledged.clear();
  }
}
