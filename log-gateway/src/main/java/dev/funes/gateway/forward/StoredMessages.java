package dev.funes.gateway.forward;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.broker.DerivedMessageIds;
import dev.funes.gateway.Message;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.Exchange;
import dev.funes.record.Header;
import dev.funes.record.MessageHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Reads the records of an exchange's topic as its messages. */
public final class StoredMessages {
  private static final Set<String> POSITIONAL =
      Set.of(MessageHeaders.DEDUP_ID, MessageHeaders.SEQUENCE);

  private StoredMessages() {}

  /** A message without an id gets one that is the same at each delivery. */
  public static Message identified(Exchange exchange, Delivery delivery) {
    Message read = Message.of(delivery.getRecord(), "");
    List<Header> headers = new ArrayList<>(read.headers());
    if (headers.stream().noneMatch(header -> header.name().equals(MessageHeaders.MESSAGE_ID))) {
      var receipt = delivery.getReceipt();
      headers.add(
          text(
              MessageHeaders.MESSAGE_ID,
              DerivedMessageIds.inQueue(
                  receipt.getQueueId(), receipt.getPartition(), receipt.getOffset())));
    }
    return in(exchange, read, headers);
  }

  /**
   * The copies of an ordered exchange are deduplicated by their position, so routing a record again
   * repeats nothing. The publisher's id has done its work at the topic.
   */
  static Message toRoute(Exchange exchange, Delivery delivery) {
    if (!exchange.getOrdered()) {
      Message read = Message.of(delivery.getRecord(), "");
      return in(exchange, read, read.headers());
    }
    Message read = identified(exchange, delivery);
    List<Header> headers = new ArrayList<>(read.headers());
    headers.removeIf(header -> POSITIONAL.contains(header.name()));
    headers.add(text(MessageHeaders.DEDUP_ID, "route:" + position(delivery)));
    headers.add(text(MessageHeaders.SEQUENCE, Long.toString(delivery.getReceipt().getOffset())));
    return in(exchange, read, headers);
  }

  /** Returns 0 unless the last header for the delay has a positive number. */
  static long deliverAtMillis(Message message) {
    for (Header header : message.headers().reversed()) {
      if (header.name().equals(MessageHeaders.DELIVER_AT)) {
        byte[] value = header.value();
        try {
          return value == null ? 0 : Math.max(0, Long.parseLong(new String(value, UTF_8).strip()));
        } catch (NumberFormatException e) {
          return 0;
        }
      }
    }
    return 0;
  }

  private static String position(Delivery delivery) {
    var receipt = delivery.getReceipt();
    return receipt.getQueueId() + ":" + receipt.getPartition() + ":" + receipt.getOffset();
  }

  private static Message in(Exchange exchange, Message read, List<Header> headers) {
    return new Message(exchange.getName(), read.routingKey(), read.key(), read.value(), headers);
  }

  private static Header text(String name, String value) {
    return new Header(name, value.getBytes(UTF_8));
  }
}
