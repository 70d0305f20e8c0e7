package dev.funes.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.cluster.QueueTimeLimits;
import dev.funes.record.Header;
import dev.funes.record.MessageHeaders;
import dev.funes.time.Moment;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts a message to and from the record that waits in an exchange's topic. That record lacks
 * the header {@code funes-exchange}, so the exchange's internal queue selects it, and delivers it
 * to the router when it is due.
 */
public final class ScheduledMessages {
  /** The deduplication id has done its work at the topic, which may also get the due copy. */
  private static final Set<String> ENDING =
      Set.of(MessageHeaders.SCHEDULED, MessageHeaders.DEDUP_ID);

  private ScheduledMessages() {}

  /** True if a delayed exchange holds a message with these headers. */
  public static boolean isDelayed(List<Header> headers) {
    return MessageTimes.deliverAtMillis(headers) > 0 || MessageTimes.requestedDelay(headers) > 0;
  }

  /** Returns the headers with which a record waits. A delay that has not started does so now. */
  public static List<Header> schedule(List<Header> recordHeaders, long now) {
    long started = MessageTimes.deliverAtMillis(recordHeaders);
    long due = started > 0 ? started : now + MessageTimes.requestedDelay(recordHeaders);
    List<Header> headers = new ArrayList<>(recordHeaders.size() + 1);
    for (Header header : recordHeaders) {
      switch (header.name()) {
        case MessageHeaders.EXCHANGE ->
            headers.add(new Header(MessageHeaders.SCHEDULED, header.value()));
        case MessageHeaders.DELIVER_AT, MessageHeaders.SCHEDULED -> {}
        default -> headers.add(header);
      }
    }
    headers.add(MessageTimes.time(MessageHeaders.DELIVER_AT, due));
    return headers;
  }

  /**
   * Returns a due message, with the exchange that it was published to. Its time to live starts now.
   */
  public static Message release(Message scheduled, long now) {
    Message read = unscheduled(scheduled);
    List<Header> headers = new ArrayList<>(read.headers());
    headers.removeIf(header -> header.name().equals(MessageHeaders.DELIVER_AT));
    Message due = with(read, read.exchange(), headers);
    try {
      return MessageTimes.start(due, false, now);
    } catch (GatewayException invalidExpiration) {
      return due; // Any producer can write the header.
    }
  }

  /**
   * Returns the message to schedule again if its queue has delivered it only so that retention can
   * pass it, and null if it is due.
   */
  public static @Nullable Message ifEarly(Message scheduled, long stampedMillis, Moment now) {
    long due = MessageTimes.deliverAtMillis(scheduled.headers());
    long restMillis = due - stampedMillis - QueueTimeLimits.SUBSCRIBED_HOLD_MILLIS_MAX;
    if (restMillis <= 0 || due <= now.expiryMillis()) {
      return null;
    }
    Message again = unscheduled(scheduled);
    if (!now.isAhead(stampedMillis)) {
      return again;
    }
    // The new record has a right timestamp, and so no longer shows that this time is wrong.
    List<Header> headers = new ArrayList<>(again.headers());
    headers.removeIf(header -> header.name().equals(MessageHeaders.DELIVER_AT));
    headers.add(MessageTimes.time(MessageHeaders.DELIVER_AT, now.millis() + restMillis));
    return with(again, again.exchange(), headers);
  }

  /** Returns a scheduled message as it was published. */
  private static Message unscheduled(Message scheduled) {
    byte[] exchange = MessageHeaders.value(scheduled.headers(), MessageHeaders.SCHEDULED);
    return with(
        scheduled,
        exchange == null ? "" : new String(exchange, UTF_8),
        scheduled.headers().stream().filter(header -> !ENDING.contains(header.name())).toList());
  }

  /** Makes a positive {@code x-delay} negative, so that no exchange delays the message again. */
  public static Message withSpentDelay(Message message) {
    long delay = MessageTimes.requestedDelay(message.headers());
    if (delay == 0) {
      return message;
    }
    List<Header> headers = new ArrayList<>(message.headers());
    byte[] notes = MessageHeaders.value(headers, AmqpHeader.HEADER);
    headers.removeIf(
        each -> each.name().equals(MessageHeaders.DELAY) || each.name().equals(AmqpHeader.HEADER));
    headers.add(new Header(MessageHeaders.DELAY, Long.toString(-delay).getBytes(UTF_8)));
    headers.add(new Header(AmqpHeader.HEADER, asInteger(notes, delay)));
    return with(message, message.exchange(), headers);
  }

  /** The publisher's type may be unsigned. */
  private static byte[] asInteger(byte @Nullable [] notes, long delay) {
    return AmqpHeader.withHint(notes, MessageHeaders.DELAY, delay > Integer.MAX_VALUE ? "l" : "I");
  }

  private static Message with(Message message, String exchange, List<Header> headers) {
    return new Message(exchange, message.routingKey(), message.key(), message.value(), headers);
  }
}
