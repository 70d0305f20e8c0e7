package dev.funes.broker.queue.engine.rows;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The applied rows of one state machine, sorted by the unsigned bytes of their keys. */
public interface StoredRows {
  @SuppressWarnings("ArrayRecordComponent") // Entries are never compared.
  record Entry(byte[] key, byte[] value) {}

  byte @Nullable [] get(byte[] key);

  /**
   * Visits the rows from one key up to, but not including, another, while the visitor returns true.
   */
  void scan(byte[] from, byte[] to, Predicate<Entry> visitor);
}
