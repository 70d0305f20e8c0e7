package dev.funes.chaos.history;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes one process's history to {@code <process>.jsonl}, one JSON object per line. Each is
 * flushed to the operating system before {@link #line} returns. Thread-safe.
 */
public final class HistoryRecorder implements Closeable {
  /** Writes the fields of a line. */
  @FunctionalInterface
  public interface Fields {
    void write(JsonGenerator json) throws IOException;
  }

  private final String process;
  private final RunClock clock;
  private final OutputStream out;
  private final AtomicLong ids = new AtomicLong();

  private HistoryRecorder(String process, RunClock clock, OutputStream out) {
    this.process = process;
    this.clock = clock;
    this.out = out;
  }

  /** Creates a process's history file, which must not exist. */
  public static HistoryRecorder open(Path dir, String process, RunClock clock) {
    try {
      Files.createDirectories(dir);
      OutputStream file =
          Files.newOutputStream(
              dir.resolve(process + ".jsonl"),
              StandardOpenOption.CREATE_NEW,
              StandardOpenOption.WRITE);
      return new HistoryRecorder(process, clock, new BufferedOutputStream(file, 1 << 16));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public String process() {
    return process;
  }

  public RunClock clock() {
    return clock;
  }

  /** Returns an operation id that is unique within this process. */
  public long nextId() {
    return ids.incrementAndGet();
  }

  /** Writes a line with the current time, and returns that time. */
  public long line(String op, String phase, Fields fields) {
    synchronized (this) {
      long now = clock.nanos();
      try {
        try (JsonGenerator json = ChaosJson.FACTORY.createGenerator(out)) {
          json.disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);
          json.disable(JsonGenerator.Feature.FLUSH_PASSED_TO_STREAM);
          json.writeStartObject();
          json.writeNumberField("t", now);
          json.writeStringField("op", op);
          json.writeStringField("phase", phase);
          fields.write(json);
          json.writeEndObject();
        }
        out.write('\n');
        out.flush();
      } catch (IOException e) {
        throw new UncheckedIOException("cannot write the history of " + process, e);
      }
      return now;
    }
  }

  @Override
  public synchronized void close() {
    try {
      out.close();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the history of " + process, e);
    }
  }
}
