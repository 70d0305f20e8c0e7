package dev.funes.cli.common;

import dev.funes.cli.format.TimeFormat;
import dev.funes.client.WaitListener;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Says on standard error what a command is waiting for, once the wait has lasted a few seconds. The
 * client reports its own waits here, and a command reports others through a {@link WaitReason}.
 * Thread-safe.
 */
public final class WaitMessages implements WaitListener {
  /** Shorter waits, such as an election, are not worth a message. */
  private static final Duration REPORT_AFTER = Duration.ofSeconds(3);

  private static final long QUIET_NANOS_MIN = Duration.ofSeconds(30).toNanos();
  private static final long QUIET_NANOS_MAX = Duration.ofMinutes(10).toNanos();

  private final PrintWriter err;
  private final LongSupplier nanoClock;
  // By the text before the colon: a changing reason must not produce a line every time.
  private final Map<String, Long> quietUntilNanos = new HashMap<>();

  /** Prints to this writer. */
  public WaitMessages(PrintWriter err) {
    this(err, System::nanoTime);
  }

  WaitMessages(PrintWriter err, LongSupplier nanoClock) {
    this.err = err;
    this.nanoClock = nanoClock;
  }

  /** Begins a wait that lasts until it is closed. */
  public WaitReason begin(String what) {
    WaitReason wait = WaitReason.open(this);
    wait.on(what);
    return wait;
  }

  @Override
  public synchronized void waiting(String what, Duration waited) {
    if (waited.compareTo(REPORT_AFTER) < 0) {
      return;
    }
    long now = nanoClock.getAsLong();
    quietUntilNanos.values().removeIf(until -> until - now <= 0);
    long quiet = Math.clamp(waited.toNanos(), QUIET_NANOS_MIN, QUIET_NANOS_MAX);
    if (quietUntilNanos.putIfAbsent(what.split(": ", 2)[0], now + quiet) == null) {
      err.println(
          (Terminal.onStandardError() ? ProgressLine.ERASE_LINE : "")
              + "waiting for %s (%s)"
                  .formatted(what, TimeFormat.printDuration(waited.toSeconds() * 1_000)));
      err.flush();
    }
  }
}
