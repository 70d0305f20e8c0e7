package dev.funes.mirror;

import dev.funes.concurrent.Backoff;
import dev.funes.concurrent.Pacer;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.function.Supplier;

/**
 * Spaces the requests to a registry, whose rate limit its other clients share, and repeats those
 * that it cannot serve now. Thread-safe.
 */
final class RegistryPace {
  private static final Backoff BACKOFF_MILLIS = new Backoff(100, 5_000);
  private static final long RETRY_AFTER_MILLIS_MAX = 300_000;

  private final Pacer pacer;
  private final Duration timeout;

  RegistryPace(int requestsPerSecond, Duration timeout) {
    this.pacer = new Pacer(requestsPerSecond, Duration.ofSeconds(1));
    this.timeout = timeout;
  }

  static boolean isTemporary(int status) {
    return status == 408 || status == 429 || (status >= 500 && status != 501);
  }

  /** Returns a temporary failure once the timeout has passed. */
  <T> HttpResponse<T> send(Supplier<HttpResponse<T>> request) throws InterruptedException {
    long startNanos = System.nanoTime();
    for (long backoff = BACKOFF_MILLIS.min(); ; backoff = BACKOFF_MILLIS.next(backoff)) {
      pacer.spent(1);
      HttpResponse<T> response = request.get();
      if (!isTemporary(response.statusCode())
          || System.nanoTime() - startNanos > timeout.toNanos()) {
        return response;
      }
      String header = response.headers().firstValue("Retry-After").orElse("0");
      pacer.sleepMillis(Math.max(backoff, retryAfterMillis(header, Instant.now())));
    }
  }

  /** The header has seconds or a date. */
  static long retryAfterMillis(String header, Instant now) {
    try {
      Duration wait =
          header.matches("[0-9]{1,12}")
              ? Duration.ofSeconds(Long.parseLong(header))
              : Duration.between(
                  now, DateTimeFormatter.RFC_1123_DATE_TIME.parse(header, Instant::from));
      return Math.clamp(wait.toMillis(), 0, RETRY_AFTER_MILLIS_MAX);
    } catch (DateTimeParseException _) {
      return 0;
    }
  }
}
