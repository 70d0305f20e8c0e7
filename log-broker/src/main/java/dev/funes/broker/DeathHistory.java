package dev.funes.broker;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.proto.v1.DeadLetterReason;
import dev.funes.record.Header;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where and why a message has been a dead letter. Each entry is one record header, whose value has
 * the form of a URL query.
 *
 * @param deaths one entry for each queue and reason, the most recent first
 * @param first the first death; null if there was none
 * @param origin the record that died last; null if the history does not name it
 */
public record DeathHistory(List<Death> deaths, @Nullable Death first, @Nullable Origin origin) {
  public static final String DEATH = "funes-death";
  public static final String FIRST_DEATH = "funes-first-death";

  /** When a dead letter of a standard SQS queue was first sent, in decimal milliseconds. */
  public static final String SENT = "funes-aws-sent";

  /** The reason that shows that a consumer has seen the message. */
  public static final String REJECTED = "rejected";

  /** The least recent entries are dropped beyond this number. */
  static final int DEATHS_MAX = 100;

  /** More than a node writes into an entry. Any producer can write the header too. */
  private static final int FIELDS_MAX = 256;

  private static final Map<DeadLetterReason, String> REASONS =
      Map.of(
          DeadLetterReason.DEAD_LETTER_REASON_REJECTED, REJECTED,
          DeadLetterReason.DEAD_LETTER_REASON_EXPIRED, "expired",
          DeadLetterReason.DEAD_LETTER_REASON_LENGTH_LIMIT, "maxlen",
          DeadLetterReason.DEAD_LETTER_REASON_DELIVERY_LIMIT, "delivery_limit");

  /**
   * The deaths of a message in one queue for one reason. All but the count and the last exchange
   * describe the first.
   *
   * @param reason {@code rejected}, {@code expired}, {@code maxlen} or {@code delivery_limit}
   * @param exchange where the message had been published
   * @param originalExpiration the time to live that the message had, in milliseconds
   * @param lastExchange where the message had been published before the latest of these deaths
   */
  public record Death(
      String queue,
      String reason,
      long count,
      long timeMillis,
      String exchange,
      List<String> routingKeys,
      @Nullable String originalExpiration,
      String lastExchange) {
    public Death(
        String queue,
        String reason,
        long count,
        long timeMillis,
        String exchange,
        List<String> routingKeys,
        @Nullable String originalExpiration) {
      this(queue, reason, count, timeMillis, exchange, routingKeys, originalExpiration, exchange);
    }
  }

  /**
   * The record from which a dead letter was made. It is a field of the most recent entry.
   *
   * @param queue the stored name
   * @param offset -1 if the queue was full and did not store the message
   */
  public record Origin(String queue, long queueId, int partition, long offset) {
    private static final String FIELD = "&origin=";
    private static final Pattern FORMAT =
        Pattern.compile(
            FIELD + "([\\w.-]{1,249}):([0-9]{1,18}):([0-9]{1,9}):(-1|[0-9]{1,18})(&|$)");

    private static @Nullable Origin in(byte[] entry) {
      Matcher parts = FORMAT.matcher(new String(entry, UTF_8));
      return parts.find()
          ? new Origin(
              parts.group(1),
              Long.parseLong(parts.group(2)),
              Integer.parseInt(parts.group(3)),
              Long.parseLong(parts.group(4)))
          : null;
    }

    private String field() {
      return FIELD + queue + ":" + queueId + ":" + partition + ":" + offset;
    }
  }

  /** Reads the history of a message, and ignores malformed entries. */
  public static DeathHistory of(List<Header> headers) {
    List<Death> deaths = new ArrayList<>();
    Death first = null;
    Origin origin = null;
    for (Header header : headers) {
      Death death = isHeader(header.name()) ? parse(header.value()) : null;
      if (death != null && header.name().equals(FIRST_DEATH)) {
        first = death;
      } else if (death != null && deaths.size() < DEATHS_MAX) {
        if (deaths.isEmpty()) {
          origin = Origin.in(Objects.requireNonNull(header.value()));
        }
        deaths.add(death);
      }
    }
    return new DeathHistory(deaths, first, origin);
  }

  /** Returns a reason as {@link Death} has it. */
  public static String nameOf(DeadLetterReason reason) {
    return REASONS.getOrDefault(reason, REJECTED);
  }

  /** The inverse of {@link #nameOf}. */
  public static DeadLetterReason reasonOf(String name) {
    return REASONS.keySet().stream()
        .filter(reason -> nameOf(reason).equals(name))
        .findAny()
        .orElse(DeadLetterReason.DEAD_LETTER_REASON_UNSPECIFIED);
  }

  public static boolean isHeader(String name) {
    return name.equals(DEATH) || name.equals(FIRST_DEATH);
  }

  public List<Header> headers() {
    List<Header> headers = new ArrayList<>();
    deaths.forEach(
        death -> headers.add(new Header(DEATH, format(death, headers.isEmpty() ? origin : null))));
    if (first != null) {
      headers.add(new Header(FIRST_DEATH, format(first, null)));
    }
    return headers;
  }

  /** The {@code x-first-death-*} headers of RabbitMQ. */
  public Map<String, String> firstHeaders() {
    return first == null ? Map.of() : summary("x-first-death-", first);
  }

  /** The {@code x-last-death-*} headers of RabbitMQ. */
  public Map<String, String> lastHeaders() {
    return deaths.isEmpty() ? Map.of() : summary("x-last-death-", deaths.getFirst());
  }

  private static Map<String, String> summary(String prefix, Death death) {
    return Map.of(
        prefix + "exchange",
        death.lastExchange,
        prefix + "queue",
        death.queue,
        prefix + "reason",
        death.reason);
  }

  /** Returns the history after one more death. */
  public DeathHistory with(Death death) {
    List<Death> changed = new ArrayList<>(List.of(death));
    for (Death earlier : deaths) {
      if (earlier.queue.equals(death.queue) && earlier.reason.equals(death.reason)) {
        changed.set(0, countedAgain(earlier, death.exchange));
      } else if (changed.size() < DEATHS_MAX) {
        changed.add(earlier);
      }
    }
    return new DeathHistory(changed, first == null ? death : first, null);
  }

  public DeathHistory withOrigin(Origin record) {
    return new DeathHistory(deaths, first, record);
  }

  /**
   * Returns the queues in which the message has died since a consumer last rejected it. If it went
   * there again, it could circle forever.
   */
  public List<String> cycles() {
    return deaths.stream()
        .takeWhile(death -> !death.reason.equals(REJECTED))
        .map(Death::queue)
        .toList();
  }

  private static Death countedAgain(Death death, String exchange) {
    return new Death(
        death.queue,
        death.reason,
        Math.max(death.count, death.count + 1),
        death.timeMillis,
        death.exchange,
        death.routingKeys,
        death.originalExpiration,
        exchange);
  }

  private static byte[] format(Death death, @Nullable Origin origin) {
    StringJoiner text = new StringJoiner("&");
    text.add(field("queue", death.queue)).add(field("reason", death.reason));
    text.add("count=" + death.count).add("time=" + death.timeMillis);
    text.add(field("exchange", death.exchange));
    death.routingKeys.forEach(key -> text.add(field("routing-key", key)));
    if (death.originalExpiration != null) {
      text.add(field("expiration", death.originalExpiration));
    }
    if (!death.lastExchange.equals(death.exchange)) {
      text.add(field("last-exchange", death.lastExchange));
    }
    return (text + (origin == null ? "" : origin.field())).getBytes(UTF_8);
  }

  private static String field(String name, String value) {
    return name + "=" + URLEncoder.encode(value, UTF_8);
  }

  private static @Nullable Death parse(byte @Nullable [] value) {
    if (value == null) {
      return null;
    }
    Map<String, String> fields = new HashMap<>();
    List<String> routingKeys = new ArrayList<>();
    try {
      for (String field : new String(value, UTF_8).split("&", FIELDS_MAX)) {
        String[] parts = field.split("=", 2);
        String text = parts.length == 2 ? URLDecoder.decode(parts[1], UTF_8) : "";
        if (parts[0].equals("routing-key")) {
          routingKeys.add(text);
        } else {
          fields.put(parts[0], text);
        }
      }
      String exchange = fields.getOrDefault("exchange", "");
      return new Death(
          fields.getOrDefault("queue", ""),
          fields.getOrDefault("reason", ""),
          Long.parseLong(fields.getOrDefault("count", "")),
          Long.parseLong(fields.getOrDefault("time", "")),
          exchange,
          routingKeys,
          fields.get("expiration"),
          fields.getOrDefault("last-exchange", exchange));
    } catch (IllegalArgumentException malformed) {
      return null;
    }
  }
}
