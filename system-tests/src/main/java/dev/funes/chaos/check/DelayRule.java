package dev.funes.chaos.check;

import java.util.concurrent.TimeUnit;

/** The rule that queues of all protocols share: a delayed message is not delivered early. */
final class DelayRule {
  /** The time of one node may be a little ahead of that of another, or of a client. */
  private static final long TOLERANCE_MILLIS = 250;

  private DelayRule() {}

  /**
   * @param sentNanos a time before the message was sent
   * @param deliveredNanos a time after it was first delivered
   */
  static void check(
      String message,
      long sentNanos,
      long delayMillis,
      long deliveredNanos,
      Verdict.Builder verdict) {
    verdict.count("delays compared", 1);
    long millis = TimeUnit.NANOSECONDS.toMillis(deliveredNanos - sentNanos);
    if (millis < delayMillis - TOLERANCE_MILLIS) {
      verdict.red(
          deliveredNanos,
          "%s had a delay of %d ms, but was delivered after %d ms"
              .formatted(message, delayMillis, millis));
    }
  }
}
