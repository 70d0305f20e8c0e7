package dev.funes.amqp.channel;

import dev.funes.amqp.message.Delivered;
import dev.funes.amqp.wire.WireWriter;
import dev.funes.gateway.Message;
import dev.funes.gateway.Received;

/** A message from a queue, encoded for the client. */
@SuppressWarnings("ArrayRecordComponent") // Messages are never compared.
record Outgoing(
    Received received, String exchange, String routingKey, WireWriter header, byte[] body) {
  /** Any thread. */
  static Outgoing of(Received received, Session session) {
    Message message = received.takeMessage();
    WireWriter header =
        Delivered.header(
            message,
            received.deliveryCount(),
            session.output().frameBytesMax(),
            session.clock().millis());
    byte[] body = message.value() == null ? new byte[0] : message.value();
    return new Outgoing(received, message.exchange(), message.routingKey(), header, body);
  }

  /** Adds the fields that {@code basic.deliver} and {@code basic.get-ok} share. */
  WireWriter describe(WireWriter method, long tag) {
    return method.int64(tag).bit(received.deliveryCount() > 1).string(exchange).string(routingKey);
  }

  int bytes() {
    return header.size() + body.length + routingKey.length();
  }
}
