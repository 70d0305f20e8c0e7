package dev.funes.gateway.forward;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.broker.DerivedMessageIds;
import dev.funes.gateway.Message;
import dev.funes.gateway.MessageTimes;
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

  private static final Set<String> SCHEDULE =
      Set.of(MessageHeaders.SCHEDULED, MessageHeaders.DELIVER_AT);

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

  /** Returns the due time of a scheduled record, and 0 for any other. */
  static long scheduledMillis(Delivery delivery) {
    List<Header> headers = new ArrayList<>(2);
    for (var header : delivery.getRecord().getHeadersList()) {
      if (SCHEDULE.contains(header.getName())) {
        headers.add(new Header(header.getName(), header.getValue().toByteArray()));
      }
    }
    return MessageHeaders.isScheduled(headers) ? MessageTimes.deliverAtMillis(headers) : 0;
  }

  /** Removes the header that hides a record from topic subscribers. */
  static Message withoutDeferral(Message message) {
    List<Header> headers = new ArrayList<>(message.headers());
    headers.removeIf(header -> header.name().equals(MessageHeaders.DEFERRED));
    return new Message(
        message.exchange(), message.routingKey(), message.key(), message.value(), headers);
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
