package dev.funes.fuzz;

import dev.funes.amqp.message.InboundAmqpMessage;
import dev.funes.amqp.message.OutboundAmqpMessage;
import dev.funes.amqp.wire.AmqpException;
import dev.funes.amqp.wire.AmqpFrame;
import dev.funes.amqp.wire.AmqpProperty;
import dev.funes.amqp.wire.ContentHeader;
import dev.funes.amqp.wire.FieldValue;
import dev.funes.gateway.EarlierDeliveries;
import dev.funes.gateway.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** An AMQP header frame. A message that is accepted must be deliverable. */
final class AmqpTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds(Path node) {
    FieldValue list = FieldValue.array(List.of(FieldValue.of("k"), FieldValue.of(7L)));
    FieldValue table =
        FieldValue.table(
            Map.of("CC", list, "t", FieldValue.table(Map.of("b", FieldValue.of(true)))));
    var header =
        new ContentHeader(
            0, Map.of(AmqpProperty.HEADERS, table, AmqpProperty.EXPIRATION, FieldValue.of("10")));
    ByteBuf frame = Unpooled.buffer();
    AmqpFrame.write(frame, AmqpFrame.HEADER, 1, header.write());
    return List.of(ByteBufUtil.getBytes(frame));
  }

  @Override
  public void parse(byte[] input) {
    Message message;
    try {
      AmqpFrame frame = AmqpFrame.read(Unpooled.wrappedBuffer(input), 4096);
      if (frame == null) {
        return;
      }
      var properties = ContentHeader.read(frame.payload()).properties();
      message = InboundAmqpMessage.of("e", "k", properties, input).startedAt(1, true).message();
    } catch (AmqpException rejected) {
      return;
    }
    var _ =
        ContentHeader.read(
            OutboundAmqpMessage.header(message, EarlierDeliveries.of(1), 4096, 1).toBytes());
  }
}
