package dev.funes.record;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Finds the id by which a topic with deduplication recognizes a resent message. The ids are
 * ordinary headers, so other topics store them like any header, and all protocols share them.
 */
public final class PublisherIds {
  /** The header for an id. Its name may be written in any case, as in HTTP. */
  public static final String IDEMPOTENCY_KEY = "Idempotency-Key";

  /** No content has this digest. */
  public static final int UNKNOWN_DIGEST = 0;

  private static final String RABBITMQ = "x-deduplication-header";
  private static final String ARTEMIS = "_AMQ_DUPL_ID";
  private static final List<String> COPY_HEADERS =
      List.of(
          "funes-replay", "funes-source-topic", "funes-source-partition", "funes-source-offset");
  private static final String DEATHS = "x-death";
  private static final String SPRING_FAILURE = "x-exception-stacktrace";
  private static final String MASSTRANSIT_FAILURE = "MT-Reason";
  private static final String MASSTRANSIT_RETRIES = "MT-Redelivery-Count";
  private static final String NSERVICEBUS_FAILURE = "NServiceBus.FailedQ";
  private static final String NSERVICEBUS_RETURN = "ServiceControl.Retry.UniqueMessageId";
  private static final String NSERVICEBUS_AUDIT = "NServiceBus.ProcessingEndpoint";
  private static final String NSERVICEBUS_RETRIES = "NServiceBus.Retries";
  private static final String CELERY_TASK = "task";
  private static final String CELERY_RETRIES = "retries";
  private static final int SHOWN_BYTES_MAX = 64;
  private static final int NONE = Integer.MAX_VALUE;

  private PublisherIds() {}

  /**
   * Returns the id of a message; null if it has none. An empty header is no id.
   *
   * @param usesMessageId true to fall back on {@link MessageHeaders#MESSAGE_ID}
   */
  public static byte @Nullable [] of(List<Header> headers, boolean usesMessageId) {
    byte[] id = first(headers, usesMessageId);
    return id == null ? null : ofAttempt(ofCopy(id, headers), headers);
  }

  /**
   * Returns the id as its publisher knows it, which a retry or a dead letter shares with the first
   * attempt; null if there is none. It is never the message id.
   */
  public static byte @Nullable [] asSent(List<Header> headers) {
    return first(headers, false);
  }

  /** Returns the start of the id that a publisher gave a message, as printable ASCII. */
  public static String shown(List<Header> headers) {
    byte[] id = first(headers, true);
    if (id == null) {
      return "";
    }
    String text =
        new String(id, 0, Math.min(id.length, SHOWN_BYTES_MAX), StandardCharsets.UTF_8)
            .replaceAll("[\\p{C}\\p{Zl}\\p{Zp}\\uFFFD]", "?");
    return id.length > SHOWN_BYTES_MAX ? text + "..." : text;
  }

  /** Explains why a message with this {@linkplain #shown id} is rejected. */
  public static String conflict(String shownId) {
    return "the id '%s' was already used for a message with another key, routing key or body; give each message its own id"
        .formatted(shownId);
  }

  /** Explains why an explicit key is rejected by a topic that does not deduplicate. */
  public static String noWindow(String topic) {
    return "topic %s does not deduplicate, so it cannot honor an idempotency key; omit the key, or run 'funes topic alter %s --deduplicate 1h'"
        .formatted(topic, topic);
  }

  /**
   * Returns a checksum of what a resend must repeat: the key, the value, and the routing key unless
   * that only names the queue. Other headers, such as times and traces, may differ. Rows store the
   * result, so it must not change.
   */
  public static int contentDigest(
      byte @Nullable [] key, byte @Nullable [] value, List<Header> headers) {
    byte[] wrapped = MessageHeaders.value(headers, MessageHeaders.WRAPPED_DIGEST);
    if (wrapped != null) {
      try {
        return Integer.parseInt(new String(wrapped, StandardCharsets.UTF_8));
      } catch (NumberFormatException e) {
        // Any producer can write the header.
      }
    }
    byte[] exchange = MessageHeaders.value(headers, MessageHeaders.EXCHANGE);
    byte[] routingKey = MessageHeaders.value(headers, MessageHeaders.ROUTING_KEY);
    boolean isRouted =
        routingKey != null && routingKey.length > 0 && (exchange == null || exchange.length > 0);
    CRC32C checksum = new CRC32C();
    add(checksum, key);
    add(checksum, isRouted ? routingKey : null);
    add(checksum, value);
    int digest = (int) checksum.getValue();
    return digest == UNKNOWN_DIGEST ? 1 : digest;
  }

  private static void add(CRC32C checksum, byte @Nullable [] field) {
    int length = field == null ? -1 : field.length;
    for (int shift = 0; shift < Integer.SIZE; shift += Byte.SIZE) {
      checksum.update(length >> shift);
    }
    if (field != null) {
      checksum.update(field);
    }
  }

  private static byte @Nullable [] first(List<Header> headers, boolean usesMessageId) {
    byte[] id = null;
    int best = NONE;
    for (Header header : headers) {
      int rank = rank(header.name(), usesMessageId);
      byte[] value = header.value();
      if (rank < best && value != null && value.length > 0) {
        best = rank;
        id = value;
      }
    }
    return id;
  }

  /**
   * Returns the id of one of several records that were given one key.
   *
   * @param number counts from 1
   */
  public static String numbered(String key, long number) {
    return number == 1 ? key : key + "#" + number;
  }

  /** The copy that a replay makes is a new message, even in the topic that has the original. */
  private static byte[] ofCopy(byte[] id, List<Header> headers) {
    if (MessageHeaders.value(headers, COPY_HEADERS.get(0)) == null) {
      return id;
    }
    var out = new ByteArrayOutputStream();
    out.writeBytes(id);
    for (String name : COPY_HEADERS) {
      out.write(0);
      out.writeBytes(Objects.requireNonNullElse(MessageHeaders.value(headers, name), new byte[0]));
    }
    return out.toByteArray();
  }

  /**
   * A consumer that publishes a failed message again copies its headers, and with them the id of
   * the first attempt. Dropping that as a duplicate would lose the message.
   */
  private static byte @Nullable [] ofAttempt(byte[] id, List<Header> headers) {
    boolean isTask = false;
    byte[] taskRetries = null;
    byte[] retries = null;
    for (Header header : headers) {
      switch (header.name()) {
        case DEATHS,
            SPRING_FAILURE,
            MASSTRANSIT_FAILURE,
            NSERVICEBUS_FAILURE,
            NSERVICEBUS_RETURN,
            NSERVICEBUS_AUDIT -> {
          return null;
        }
        case CELERY_TASK -> isTask = true;
        case CELERY_RETRIES -> taskRetries = header.value();
        case MASSTRANSIT_RETRIES, NSERVICEBUS_RETRIES -> retries = header.value();
        default -> {}
      }
    }
    retries = isTask && retries == null ? taskRetries : retries;
    if (retries == null || (retries.length == 1 && retries[0] == '0')) {
      return id;
    }
    return ByteBuffer.allocate(id.length + 1 + retries.length)
        .put(id)
        .put((byte) 0)
        .put(retries)
        .array();
  }

  /** Some protocols do not keep the order of headers, so the names decide which one counts. */
  private static int rank(String name, boolean usesMessageId) {
    if (name.equalsIgnoreCase(IDEMPOTENCY_KEY)) {
      return 0;
    }
    return switch (name) {
      case RABBITMQ -> 1;
      case ARTEMIS -> 2;
      case MessageHeaders.MESSAGE_ID -> usesMessageId ? 3 : NONE;
      default -> NONE;
    };
  }
}
