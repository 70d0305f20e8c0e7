package dev.funes.amqp.v1.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.amqp.channel.AmqpMeters;
import dev.funes.amqp.v1.message.InboundMessage;
import dev.funes.amqp.wire.WireReader;
import dev.funes.amqp.wire.WireWriter;
import dev.funes.gateway.GatewayClient;
import dev.funes.gateway.Message;
import dev.funes.gateway.MessageOperations;
import dev.funes.record.Header;
import dev.funes.record.MessageHeaders;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.qpid.protonj2.types.transport.AmqpError;

/**
 * Where and when a client has sent a message.
 *
 * @param isTopic true for a JMS topic, which accepts a message that has no subscriber
 * @param isReply true if the message is accepted even if its queue no longer exists
 */
public record Publication(NodeAddress to, boolean isTopic, boolean isReply, long sentMillis) {
  /** Identifies the container that published to a topic, for subscriptions with no-local. */
  private static final String ORIGIN = "funes-jms-origin";

  public static boolean isFrom(ConnectionContext connection, Message message) {
    return Arrays.equals(MessageHeaders.value(message.headers(), ORIGIN), origin(connection));
  }

  static Publication decode(byte[] encoded) {
    WireReader in = new WireReader(encoded);
    var to = new NodeAddress(new String(in.longBytes(), UTF_8), new String(in.longBytes(), UTF_8));
    return new Publication(to, in.bits().has(0), in.bits().has(0), in.int64());
  }

  byte[] encode() {
    return new WireWriter()
        .longBytes(to.exchange().getBytes(UTF_8))
        .longBytes(to.routingKey().getBytes(UTF_8))
        .bit(isTopic)
        .bit(isReply)
        .int64(sentMillis)
        .toBytes();
  }

  /** Fails if the destination is missing, or the client may not publish to it. */
  public CompletableFuture<Void> check(GatewayClient gateway) {
    return gateway
        .checkPublish(to.exchange(), to.routingKey())
        .exceptionallyCompose(failure ->
            isReply && Amqp10Exception.of(failure).is(AmqpError.NOT_FOUND)
                ? ConnectionContext.DONE
                : CompletableFuture.failedFuture(failure));
  }

  /** The result is false if the message is unroutable. */
  public CompletableFuture<Boolean> publish(
      ConnectionContext connection, MessageOperations gateway, InboundMessage inbound) {
    Message message = convert(connection, inbound);

    return (isTopic || isReply
            ? gateway.publish(message, inbound.moreRoutingKeys())
            : gateway.publishMandatory(message, inbound.moreRoutingKeys()))
        .thenApply(routed -> {
          connection.meters().count(AmqpMeters.Event.PUBLISHED, 1);
          return routed || isTopic || isReply;
        });
  }

  /** Throws INVALID if a delay or time to live exceeds its limit. */
  Message convert(ConnectionContext connection, InboundMessage inbound) {
    boolean delays =
        !connection.ignoresDelay() || connection.gateway().isDelayedExchange(to.exchange());
    Message message = inbound.toMessage(to.exchange(), to.routingKey(), delays, sentMillis);
    if (!isTopic) {
      return message;
    }
    List<Header> headers = new ArrayList<>(message.headers());
    headers.add(new Header(ORIGIN, origin(connection)));
    return new Message(
        message.exchange(), message.routingKey(), message.key(), message.value(), headers);
  }

  /** A hash, because the id of a container can be long. */
  private static byte[] origin(ConnectionContext connection) {
    return UUID.nameUUIDFromBytes(connection.containerId().getBytes(UTF_8))
        .toString()
        .getBytes(UTF_8);
  }
}
