package dev.funes.stomp.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.broker.DeathHistory;
import dev.funes.gateway.Message;
import dev.funes.gateway.MessageTimes;
import dev.funes.gateway.ReplyAddress;
import dev.funes.record.Header;
import dev.funes.record.MessageHeaders;
import dev.funes.stomp.frame.ClientFrame;
import dev.funes.stomp.frame.StompRejections;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Converts between the headers of frames and those of records, which any protocol may write. */
public final class HeaderMapping {
  public static final String REPLY_TO = "reply-to";

  /** Counts the headers that were left out because STOMP cannot carry them. */
  private static final String OMITTED = "x-funes-omitted-headers";

  private static final String EXPIRATION = "expiration";

  /** Holds a {@code reply-to} header as the STOMP client wrote it. */
  private static final String WRITTEN_REPLY_TO = "funes-stomp-reply-to";

  /** These describe one frame. They are not stored, and no record header can pose as one. */
  private static final Set<String> OF_FRAME =
      Set.of(
          "ack",
          "content-length",
          "destination",
          "message-id",
          "receipt",
          "redelivered",
          "subscription",
          "transaction");

  private static final Map<String, String> RECORD_NAMES =
      Map.of(
          "amqp-message-id",
          MessageHeaders.MESSAGE_ID,
          "correlation-id",
          MessageHeaders.CORRELATION_ID,
          EXPIRATION,
          MessageHeaders.EXPIRATION);

  private HeaderMapping() {}

  /**
   * Returns the message of a SEND frame, whose times have not started. Throws INVALID if a header
   * is. For a temporary queue in {@code reply-to}, see {@link #withReplyAddress}.
   */
  public static Message toMessage(
      ClientFrame send, StompDestination to, Predicate<String> userIds) {
    List<Header> headers = new ArrayList<>();
    byte[] key = null;
    for (Map.Entry<String, String> header : send.headers().entrySet()) {
      String name = header.getKey();
      if (name.equals(MessageHeaders.KEY)) {
        key = header.getValue().getBytes(UTF_8);
      } else if (name.startsWith(MessageHeaders.RESERVED_PREFIX)) {
        throw StompRejections.invalid(
            "the header %s has the reserved prefix 'funes-'"
                .formatted(StompRejections.quoted(name)));
      } else if (name.equals(REPLY_TO)) {
        addReplyTo(header.getValue(), headers);
      } else if (!OF_FRAME.contains(name)) {
        headers.add(header(RECORD_NAMES.getOrDefault(name, name), header.getValue()));
      }
    }
    AmqpProperties.addToRecord(send, userIds, headers);
    return new Message(to.exchange(), to.key(), key, send.body(), headers);
  }

  public static Message withReplyAddress(Message message, String address) {
    List<Header> headers = new ArrayList<>(message.headers());
    headers.add(header(MessageHeaders.REPLY_TO, address));
    return new Message(
        message.exchange(), message.routingKey(), message.key(), message.value(), headers);
  }

  private static void addReplyTo(String text, List<Header> headers) {
    Optional<StompDestination> destination = StompDestination.find(text);
    if (destination.filter(known -> known.type() == StompDestination.Type.TEMP_QUEUE).isEmpty()) {
      headers.add(
          header(
              MessageHeaders.REPLY_TO,
              destination.map(StompDestination::replyAddress).orElse(text)));
      headers.add(header(WRITTEN_REPLY_TO, text));
    }
  }

  /**
   * Adds a message's own headers to those of a MESSAGE frame.
   *
   * @param canWrite tells whether a header can hold a name and a value
   */
  public static void addToFrame(
      Message message, long now, BiPredicate<String, String> canWrite, Map<String, String> frame) {
    Map<String, byte @Nullable []> stored = new LinkedHashMap<>();
    message.headers().forEach(header -> stored.put(header.name(), header.value()));
    int omitted = 0;
    for (var header : visible(message, stored, now).entrySet()) {
      String name = header.getKey();
      byte[] value = Objects.requireNonNullElse(header.getValue(), new byte[0]);
      String text = new String(value, UTF_8);
      boolean isText = Arrays.equals(text.getBytes(UTF_8), value);
      if (isText && canWrite.test(name, text) && !name.isEmpty() && !OF_FRAME.contains(name)) {
        frame.put(name, text);
      } else {
        omitted++;
      }
    }
    if (omitted > 0) {
      frame.put(OMITTED, Integer.toString(omitted));
    }
  }

  private static Map<String, byte @Nullable []> visible(
      Message message, Map<String, byte @Nullable []> stored, long now) {
    Map<String, byte @Nullable []> visible = new LinkedHashMap<>(stored);
    visible.keySet().removeIf(name -> name.startsWith(MessageHeaders.RESERVED_PREFIX));
    RECORD_NAMES.forEach((name, recordName) -> putIfPresent(visible, name, stored.get(recordName)));
    AmqpProperties.addToFrame(stored, visible);
    if (stored.containsKey(DeathHistory.DEATH)) {
      DeathHistory history = DeathHistory.of(message.headers());
      history
          .firstHeaders()
          .forEach((name, text) -> visible.putIfAbsent(name, text.getBytes(UTF_8)));
      history.lastHeaders().forEach((name, text) -> visible.put(name, text.getBytes(UTF_8)));
    }
    putIfPresent(visible, MessageHeaders.KEY, message.key());
    putIfPresent(visible, REPLY_TO, replyTo(message, stored));
    OptionalLong left = MessageTimes.millisLeft(stored.get(MessageHeaders.EXPIRES_AT), now);
    if (left.isPresent()) {
      visible.putIfAbsent(EXPIRATION, Long.toString(left.getAsLong()).getBytes(UTF_8));
    } else if (stored.containsKey(MessageHeaders.EXPIRATION)) {
      visible.remove(EXPIRATION); // A dead letter no longer expires.
    }
    return visible;
  }

  private static byte @Nullable [] replyTo(Message message, Map<String, byte @Nullable []> stored) {
    if (stored.containsKey(WRITTEN_REPLY_TO)) {
      return stored.get(WRITTEN_REPLY_TO);
    }
    byte[] header = stored.get(MessageHeaders.REPLY_TO);
    String address = ReplyAddress.of(message.headers());
    if (address == null && header != null) {
      address = new String(header, UTF_8);
    }
    return address == null ? null : StompDestination.ofReplyAddress(address).text().getBytes(UTF_8);
  }

  private static void putIfPresent(
      Map<String, byte @Nullable []> headers, String name, byte @Nullable [] value) {
    if (value != null) {
      headers.put(name, value);
    }
  }

  private static Header header(String name, String value) {
    return new Header(name, value.getBytes(UTF_8));
  }
}
