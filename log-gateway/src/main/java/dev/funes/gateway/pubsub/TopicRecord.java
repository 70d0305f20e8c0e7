package dev.funes.gateway.pubsub;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import dev.funes.gateway.Message;
import dev.funes.gateway.PatternTrie;
import dev.funes.gateway.RoutingKeys;
import dev.funes.gateway.TopicSession;
import dev.funes.gateway.transientqueue.TransientQueueRecord;
import dev.funes.proto.v1.Record;
import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import dev.funes.record.MessageHeaders;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record of the exchange's topic, which its subscribers share.
 *
 * @param keys its routing key, and then those in {@code CC} and {@code BCC}
 * @param publisher identifies the session that published it; empty if no subscription asks
 * @param bytes approximately what it occupies on the heap
 */
public record TopicRecord(
    long offset,
    long timestampMillis,
    Message message,
    List<Key> keys,
    int qos,
    boolean retain,
    long expiresAtMillis,
    String publisher,
    int bytes) {

  public static final String PUBLISHER_HEADER = "funes-publisher";

  /** Only the key of a record that a producer wrote to the topic can be longer. */
  static final int KEY_LENGTH_MAX = 1_024;

  /** Approximately what a word of a key occupies on the heap. */
  private static final int WORD_BYTES = 48;

  /** A routing key, and the words with which it is matched. */
  public record Key(String text, List<String> words) {
    static Key of(String text) {
      return new Key(
          text, PatternTrie.words(text.substring(0, Math.min(text.length(), KEY_LENGTH_MAX))));
    }
  }

  static TopicRecord of(LogRecord record) {
    String key = text(record.key());
    String publisher = "";
    int qos = 1;
    List<Header> headers = new ArrayList<>(record.headers().size());
    for (Header header : record.headers()) {
      switch (header.name()) {
        case MessageHeaders.ROUTING_KEY -> key = text(header.value());
        case PUBLISHER_HEADER -> publisher = text(header.value());
        case MessageHeaders.EXCHANGE, MessageHeaders.DEDUP_ID -> {}
        case MessageHeaders.QOS -> {
          String value = text(header.value());
          qos = value.equals("0") ? 0 : value.equals("2") ? 2 : 1;
          headers.add(header);
        }
        default -> headers.add(header);
      }
    }
    var message =
        new Message(
            TopicSession.EXCHANGE,
            key,
            record.key(),
            record.value(),
            Collections.unmodifiableList(headers));
    List<Key> keys = RoutingKeys.all(message).stream().map(Key::of).toList();
    int moreWords = keys.stream().skip(1).mapToInt(each -> each.words().size()).sum();
    return new TopicRecord(
        record.offset(),
        record.timestampMillis(),
        message,
        keys,
        qos,
        isRetained(headers) && key.length() <= KEY_LENGTH_MAX,
        TransientQueueRecord.expiresAtMillis(headers),
        publisher,
        TransientQueueRecord.sizeBytes(record) + WORD_BYTES * moreWords);
  }

  /** The words of its own routing key, under which it may be retained. */
  public List<String> words() {
    return keys.getFirst().words();
  }

  /** True if its publisher limited the time that it may wait, instead of setting a deadline. */
  boolean hasTimeToLive() {
    return MessageHeaders.value(message.headers(), MessageHeaders.EXPIRATION) != null;
  }

  static TopicRecord of(Record stored) {
    Message message = Message.of(stored, "");
    return of(
        new LogRecord(
            stored.getOffset(),
            stored.getTimestampMillis(),
            message.key(),
            message.value(),
            message.recordHeaders()));
  }

  /** Returns the stored form of a message, which {@link Message#of} reads. */
  public static Record.Builder encode(Message message) {
    var record = Record.newBuilder();
    if (message.key() != null) {
      record.setKey(ByteString.copyFrom(message.key()));
    }
    if (message.value() != null) {
      record.setValue(ByteString.copyFrom(message.value()));
    }
    for (Header header : message.recordHeaders()) {
      var added = record.addHeadersBuilder().setName(header.name());
      if (header.value() != null) {
        added.setValue(ByteString.copyFrom(header.value()));
      }
    }
    return record;
  }

  /** The bytes of a message's routing key, value and headers. */
  public static long contentBytes(Message message) {
    long bytes = message.routingKey().length() + length(message.value());
    for (Header header : message.headers()) {
      bytes += header.name().length() + length(header.value());
    }
    return bytes;
  }

  static boolean isRetained(List<Header> headers) {
    for (Header header : headers) {
      if (header.name().equals(MessageHeaders.RETAIN)) {
        return text(header.value()).equals("true");
      }
    }
    return false;
  }

  static boolean isEmpty(Message message) {
    return length(message.value()) == 0;
  }

  private static long length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }

  private static String text(byte @Nullable [] bytes) {
    return bytes == null ? "" : new String(bytes, UTF_8);
  }
}
