package dev.funes.cli.produce;

import dev.funes.cli.format.InputRecord;
import dev.funes.cli.format.RecordSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a source on a thread of its own, so that the caller can take the available records as a
 * batch without waiting for input that has not arrived. One thread calls it.
 */
final class ReadAhead implements AutoCloseable {
  private static final int RECORDS_MAX = 1_000;
  private static final int BYTES_MAX = 1024 * 1024;

  // All are guarded by this.
  private List<InputRecord> records = new ArrayList<>();
  private long bytes;
  private boolean ended;
  private @Nullable Throwable failure;

  private ReadAhead() {}

  static ReadAhead start(RecordSource source) {
    ReadAhead ahead = new ReadAhead();
    Thread.ofPlatform().daemon().name("read-ahead").start(() -> ahead.read(source));
    return ahead;
  }

  /** Waits for at least one record. After the last one, returns none or throws the read error. */
  synchronized List<InputRecord> take() throws IOException {
    while (records.isEmpty() && !ended) {
      await();
    }
    if (records.isEmpty() && failure != null) {
      throw failure instanceof IOException e ? e : new IOException(failure.toString(), failure);
    }
    List<InputRecord> taken = records;
    records = new ArrayList<>();
    bytes = 0;
    notifyAll();
    return taken;
  }

  private void read(RecordSource source) {
    try {
      InputRecord record = source.next();
      while (record != null && add(record)) {
        record = source.next();
      }
      end(null);
    } catch (IOException | RuntimeException | Error e) {
      end(e);
    }
  }

  private synchronized boolean add(InputRecord record) throws IOException {
    records.add(record);
    bytes += RecordTemplate.bytes(record);
    notifyAll();
    while (!ended && (records.size() >= RECORDS_MAX || bytes >= BYTES_MAX)) {
      await();
    }
    return !ended;
  }

  private synchronized void end(@Nullable Throwable cause) {
    ended = true;
    failure = cause;
    notifyAll();
  }

  @SuppressWarnings("WaitNotInLoop") // The callers loop.
  private void await() throws IOException {
    try {
      wait();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  @Override
  public void close() {
    end(null);
  }
}
