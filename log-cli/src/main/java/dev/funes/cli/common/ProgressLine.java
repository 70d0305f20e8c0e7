package dev.funes.cli.common;

import dev.funes.cli.format.SizeFormat;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;

/** A progress line that is updated in place on a terminal. */
public final class ProgressLine {
  private static final long PERIOD_NANOS = Duration.ofMillis(500).toNanos();
  private static final int CHECK_EVERY = 256;
  static final String ERASE_LINE = "\r\u001b[K";

  private final PrintWriter err;
  private final boolean visible;
  private final long startNanos = System.nanoTime();
  private long lastNanos = startNanos;
  private int calls;
  private boolean shown;

  /** Shows nothing unless standard error is a terminal. */
  public ProgressLine(PrintWriter err) {
    this(err, Terminal.onStandardError());
  }

  ProgressLine(PrintWriter err, boolean visible) {
    this.err = err;
    this.visible = visible;
  }

  /** Returns whether an update is due. Cheap enough to call for every record. Not thread-safe. */
  public boolean isDue() {
    if (!visible || ++calls % CHECK_EVERY != 0) {
      return false;
    }
    long now = System.nanoTime();
    if (now - lastNanos < PERIOD_NANOS) {
      return false;
    }
    lastNanos = now;
    return true;
  }

  public void show(long records, long bytes) {
    show(describe(records, bytes));
  }

  /** Replaces the line, if it is visible. */
  public synchronized void show(String text) {
    if (visible) {
      shown = true;
      err.print(ERASE_LINE + text);
      err.flush();
    }
  }

  /** Erases the line so that later output starts on an empty one. */
  public synchronized void clear() {
    if (shown) {
      shown = false;
      err.print(ERASE_LINE);
      err.flush();
    }
  }

  /** Formats the totals, such as {@code 1,000 records, 1.0 MiB in 0.5 s (2.0 MiB/s)}. */
  public String describe(long records, long bytes) {
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    return String.format(
        Locale.ROOT,
        "%s record%s, %s in %.1f s (%s/s)",
        SizeFormat.count(records),
        records == 1 ? "" : "s",
        SizeFormat.print(bytes),
        seconds,
        SizeFormat.print((long) (bytes / Math.max(seconds, 1e-3))));
  }
}
