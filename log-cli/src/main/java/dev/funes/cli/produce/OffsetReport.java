package dev.funes.cli.produce;

import dev.funes.cli.format.ByteSink;
import dev.funes.client.RecordPosition;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Prints the offset of each written record as one JSON object per line, in input order.
 *
 * <p>A dedicated thread prints, so a slow reader of the report blocks the input only when {@link
 * #QUEUED_MAX} lines are queued. Only one thread may add records.
 */
final class OffsetReport {
  private static final int QUEUED_MAX = 10_000;

  private record Line(long number, CompletableFuture<RecordPosition> position) {}

  private static final Line END = new Line(-1, new CompletableFuture<>());

  // Only the printing thread writes to it. Null if no report was requested.
  private final @Nullable ByteSink out;
  private final ArrayBlockingQueue<Line> lines = new ArrayBlockingQueue<>(QUEUED_MAX);
  private final Thread thread = new Thread(this::print, "funes-report");
  private volatile boolean broken;

  private OffsetReport(@Nullable ByteSink out) {
    this.out = out;
    thread.setDaemon(true);
  }

  static OffsetReport none() {
    return new OffsetReport(null);
  }

  static OffsetReport json(OutputStream out) {
    OffsetReport report = new OffsetReport(new ByteSink(out));
    report.thread.start();
    return report;
  }

  /** Queues the next record. Failed records are omitted because the command reports them. */
  void add(long lineNumber, CompletableFuture<RecordPosition> position) {
    if (out != null) {
      put(new Line(lineNumber, position));
    }
  }

  private void put(Line line) {
    try {
      lines.put(line);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Waits until all lines are printed. Every send must have completed. */
  void close() {
    close(Duration.ofDays(365));
  }

  /** Waits up to the timeout for the remaining lines to be printed. */
  void close(Duration timeout) {
    if (out == null) {
      return;
    }
    long started = System.nanoTime();
    try {
      if (lines.offer(END, timeout.toNanos(), TimeUnit.NANOSECONDS)) {
        var _ = thread.join(timeout.minusNanos(System.nanoTime() - started));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns true if a line could not be written. */
  boolean isBroken() {
    return broken;
  }

  private void print() {
    try {
      for (Line line = lines.take(); line.number() >= 0; line = lines.take()) {
        RecordPosition position =
            line.position().handle((settled, failure) -> failure == null ? settled : null).join();
        if (position != null && !broken) {
          print(line.number(), position, lines.isEmpty());
        }
      }
      print(0, null, true);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void print(long number, @Nullable RecordPosition position, boolean flush) {
    ByteSink sink = out;
    if (sink == null || broken) {
      return;
    }
    try {
      if (position != null) {
        // Topic names need no JSON escaping.
        write("{\"line\":", number, sink);
        sink.write((",\"topic\":\"" + position.topic()).getBytes(StandardCharsets.UTF_8));
        write("\",\"partition\":", position.partition(), sink);
        write(",\"offset\":", position.offset(), sink);
        sink.write(
            (position.isDuplicate() ? ",\"duplicate\":true}\n" : "}\n")
                .getBytes(StandardCharsets.UTF_8));
      }
      if (flush) {
        sink.flush();
      }
    } catch (IOException e) {
      broken = true; // The records are still written; the command checks the output at the end.
    }
  }

  private static void write(String text, long number, ByteSink sink) throws IOException {
    sink.write(text.getBytes(StandardCharsets.UTF_8));
    sink.writeNumber(number);
  }
}
