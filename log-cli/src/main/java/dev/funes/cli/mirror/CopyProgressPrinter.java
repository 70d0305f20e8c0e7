package dev.funes.cli.mirror;

import dev.funes.cli.common.ProgressLine;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.format.SizeFormat;
import dev.funes.mirror.MirrorRun;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;

/**
 * Shows notices and progress on standard error: in place on a terminal, and otherwise every 30 s.
 */
final class CopyProgressPrinter implements MirrorRun.Listener {
  private final PrintWriter err;
  private final ProgressLine line;
  private final boolean isTerminal = Terminal.onStandardError();
  private long shownNanos = System.nanoTime();
  private long records;
  private long bytes;

  CopyProgressPrinter(PrintWriter err) {
    this.err = err;
    this.line = new ProgressLine(err);
  }

  @Override
  public void notice(String text) {
    line.clear();
    err.println(Terminal.printable(text));
    err.flush();
  }

  @Override
  public void progress(long totalRecords, long totalBytes, long lag) {
    records = totalRecords;
    bytes = totalBytes;
    if (System.nanoTime() - shownNanos < TimeUnit.MILLISECONDS.toNanos(isTerminal ? 500 : 30_000)) {
      return;
    }
    shownNanos = System.nanoTime();
    String behind = ", lag " + SizeFormat.count(lag);
    if (isTerminal) {
      line.show(records, bytes);
      err.print(behind);
      err.flush();
    } else {
      notice("copied " + totals() + behind);
    }
  }

  /** Counts one record. */
  void add(long size) {
    add(1, size);
  }

  void add(long count, long size) {
    records += count;
    bytes += size;
    if (line.isDue()) {
      line.show(records, bytes);
    }
  }

  void clear() {
    line.clear();
  }

  String totals() {
    return line.describe(records, bytes);
  }
}
