package dev.funes.cli.backup;

import dev.funes.cli.common.Terminal;
import dev.funes.cli.format.SizeFormat;
import java.io.PrintWriter;
import java.time.Duration;

/** Shows progress on standard error: in place on a terminal, and otherwise as a line every 5 s. */
final class ByteProgress implements AutoCloseable {
  private static final String ERASE_LINE = "\r\u001b[K";

  private final PrintWriter err;
  private final String activity;
  private final boolean onTerminal = Terminal.onStandardError();
  private long shownNanos = System.nanoTime();
  private long doneBytes;

  ByteProgress(PrintWriter err, String activity) {
    this.err = err;
    this.activity = activity;
    err.print(onTerminal ? activity : activity + "\n");
    err.flush();
  }

  void add(long bytes, long totalBytes) {
    show(doneBytes + bytes, totalBytes);
  }

  void show(long done, long totalBytes) {
    doneBytes = done;
    Duration period = Duration.ofMillis(onTerminal ? 250 : 5_000);
    if (totalBytes == 0 || System.nanoTime() - shownNanos < period.toNanos()) {
      return;
    }
    shownNanos = System.nanoTime();
    long total = Math.max(done, totalBytes);
    String line =
        activity
            + ": "
            + SizeFormat.print(done)
            + " of "
            + SizeFormat.print(total)
            + " ("
            + 100 * done / total
            + "%)";
    err.print(onTerminal ? ERASE_LINE + line : line + "\n");
    err.flush();
  }

  @Override
  public void close() {
    if (onTerminal) {
      err.print(ERASE_LINE);
      err.flush();
    }
  }
}
