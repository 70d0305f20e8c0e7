package dev.funes.state;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Guards a RocksDB database against use after close, which would crash the process. Thread-safe. A
 * failed read throws UncheckedIOException, and any use after {@link #close} throws
 * StateClosedException.
 */
final class GuardedDatabase implements AutoCloseable {
  private final Path directory;
  private final StateDatabase.Opened opened;
  private final RocksDB database;

  /** Every database call holds the read lock, and close takes the write lock. */
  private final ReadWriteLock closeLock = new ReentrantReadWriteLock();

  private boolean closed;

  GuardedDatabase(Path directory, StateDatabase.Opened opened) {
    this.directory = directory;
    this.opened = opened;
    this.database = opened.database();
  }

  interface Call<T extends @Nullable Object> {
    T run(RocksDB database) throws RocksDBException;
  }

  interface EntryVisitor {
    void entry(byte[] key, byte[] value);
  }

  interface StoppableVisitor {
    /** Returns false to end the scan. */
    boolean entry(byte[] key, byte[] value);
  }

  byte @Nullable [] get(byte[] key) {
    return this.<byte @Nullable []>reading(database -> database.get(key));
  }

  /** Asks the filters first, because a plain read of a missing key costs a native exception. */
  byte @Nullable [] getUnlikely(byte[] key) {
    return this.<byte @Nullable []>reading(
        database -> database.keyMayExist(key, null) ? database.get(key) : null);
  }

  /** Visits the keys that start with the prefix, in order. */
  void scan(byte[] prefix, EntryVisitor visitor) {
    scan(
        prefix,
        StateKeys.after(prefix),
        (key, value) -> {
          visitor.entry(key, value);
          return true;
        });
  }

  /** Visits the range [from, end) in order. */
  void scan(byte[] from, byte[] end, StoppableVisitor visitor) {
    within(
        from,
        end,
        entries -> {
          entries.seekToFirst();
          while (entries.isValid() && visitor.entry(entries.key(), entries.value())) {
            entries.next();
          }
        });
  }

  /** Visits the range [from, end) in reverse order. */
  void scanBack(byte[] from, byte[] end, StoppableVisitor visitor) {
    within(
        from,
        end,
        entries -> {
          entries.seekToLast();
          while (entries.isValid() && visitor.entry(entries.key(), entries.value())) {
            entries.prev();
          }
        });
  }

  interface Walk {
    void walk(RocksIterator entries);
  }

  /**
   * Opens an iterator that is bounded to [from, end). Without bounds, it would scan all tombstones
   * after the end in search of a live key.
   */
  void within(byte[] from, byte[] end, Walk walk) {
    reading(opened -> {
      try (Slice lower = new Slice(from);
          Slice upper = new Slice(end);
          ReadOptions bounded =
              new ReadOptions().setIterateLowerBound(lower).setIterateUpperBound(upper);
          RocksIterator entries = opened.newIterator(bounded)) {
        walk.walk(entries);
        entries.status();
      }
      return true;
    });
  }

  <T extends @Nullable Object> T reading(Call<T> call) {
    try {
      return using("could not be read", call);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs a call. If it fails, the message has the directory followed by {@code failure}. */
  <T extends @Nullable Object> T using(String failure, Call<T> call) throws IOException {
    closeLock.readLock().lock();
    try {
      if (closed) {
        throw new StateClosedException(directory + " is closed");
      }
      return call.run(database);
    } catch (RocksDBException e) {
      throw StateDatabase.failure(directory, failure, e);
    } finally {
      closeLock.readLock().unlock();
    }
  }

  /** Waits for running calls, and closes the database. */
  @Override
  public void close() {
    closeLock.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        database.close();
        opened.options().close();
      }
    } finally {
      closeLock.writeLock().unlock();
    }
  }
}
