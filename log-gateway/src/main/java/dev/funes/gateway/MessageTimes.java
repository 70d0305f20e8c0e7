package dev.funes.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.record.Header;
import dev.funes.record.MessageHeaders;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Converts between the delay and time to live that clients write and the times of a record. */
public final class MessageTimes {
  /** The header in which AMQP and STOMP clients give a delay. */
  public static final String DELAY = "x-delay";

  private static final long DELAY_MILLIS_MAX = Duration.ofDays(7).toMillis();
  private static final long EXPIRATION_MILLIS_MAX = Duration.ofDays(3650).toMillis();

  private MessageTimes() {}

  /**
   * Adds the record headers for a delay and a time to live, which starts when the delay ends. Both
   * are in milliseconds. Throws INVALID if one is not a number within its limit.
   */
  public static void add(
      @Nullable String delay, @Nullable String expiration, long now, List<Header> headers) {
    long due = now;
    if (delay != null) {
      due += Math.max(0, millis(DELAY, delay, Long.MIN_VALUE, DELAY_MILLIS_MAX));
    }
    if (due > now) {
      headers.add(time(MessageHeaders.DELIVER_AT, due));
    }
    if (expiration != null) {
      long ttl = millis("expiration", expiration, 0, EXPIRATION_MILLIS_MAX);
      headers.add(time(MessageHeaders.EXPIRES_AT, due + ttl));
    }
  }

  /** Returns the milliseconds until a time in a record header; empty if it is no number. */
  public static OptionalLong millisLeft(byte @Nullable [] time, long now) {
    try {
      return time == null
          ? OptionalLong.empty()
          : OptionalLong.of(Math.max(now, Long.parseLong(new String(time, UTF_8))) - now);
    } catch (NumberFormatException e) {
      return OptionalLong.empty();
    }
  }

  private static long millis(String name, String text, long min, long max) {
    try {
      long millis = Long.parseLong(text);
      if (millis >= min && millis <= max) {
        return millis;
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    throw new GatewayException(
        GatewayException.Kind.INVALID,
        "invalid %s '%s': expected 0 to %d milliseconds"
            .formatted(name, GatewayException.shown(text), max));
  }

  private static Header time(String name, long millis) {
    return new Header(name, Long.toString(millis).getBytes(UTF_8));
  }
}
