package dev.funes.replication.apply;

import dev.funes.state.KeyedState;
import dev.funes.state.StateChanges;
import java.io.IOException;

/**
 * Buffers the current entry's changes to the keyed state. Most commands only add to the buffer. A
 * command whose reads bypass the buffer must flush it first. Apply thread only.
 */
final class EntryChanges implements AutoCloseable {

  private final KeyedState keyed;
  private StateChanges changes; // Reused while it is empty.
  private long index;

  EntryChanges(KeyedState keyed) {
    this.keyed = keyed;
    this.changes = keyed.changes();
  }

  /** Starts the entry with this Raft index. */
  void begin(long index) {
    this.index = index;
  }

  StateChanges now() {
    return changes;
  }

  /** Writes the buffered changes, if any. Batches without a producer id cause none. */
  void flush() throws IOException {
    if (!changes.isEmpty()) {
      keyed.write(changes, index);
      changes = keyed.changes();
    }
  }

  @Override
  public void close() {
    changes.close();
  }
}
