package dev.funes.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Data of commands that is not kept in the Raft log, but by the state in files of its own: so it is
 * written once. It goes to all replicas with its command, and is durable on each before the command
 * is in the Raft log there; nobody knows by then whether it will be committed. What was written for
 * a command that comes to nothing may be written over, or left.
 */
public interface EntryData {

  /** For a state whose commands are in the Raft log with all they have. */
  EntryData NONE =
      new EntryData() {
        @Override
        public void write(long term, long index, ByteBuffer command, List<ByteBuffer> data) {
          throw new IllegalStateException("expected no data outside the Raft log");
        }

        @Override
        public void force() {
          throw new IllegalStateException("expected no data outside the Raft log");
        }

        @Override
        public Found read(long term, ByteBuffer command) {
          throw new IllegalStateException("expected no data outside the Raft log");
        }
      };

  /**
   * Writes the data of a command that will be written to the Raft log. On one thread, in the order
   * of the Raft log; it may be far ahead of what is applied.
   *
   * @param data in the pieces in which it was submitted, or in fewer; must not be changed
   * @throws IOException when this node cannot; it then stops
   */
  void write(long term, long index, ByteBuffer command, List<ByteBuffer> data) throws IOException;

  /**
   * Makes durable what was written, on the same thread. Before that none of the commands is written
   * to the Raft log.
   *
   * @throws IOException when this node cannot; it then stops
   */
  void force() throws IOException;

  /** Reads back the data of an entry of this term, for another replica. Any thread. */
  Found read(long term, ByteBuffer command);

  /**
   * Reports the commit index of a leader, before the entries that came with it are written. Any
   * thread; must not block.
   */
  default void leaderCommitted(long index) {}

  /**
   * A committed Raft index that survives a power loss; -1 if there is none. It covers every entry
   * whose data was discarded on purpose. Any thread.
   */
  default long committedIndex() {
    return -1;
  }

  /**
   * What is left of the data of a command.
   *
   * @param bytes as many as were written
   * @param whole false if data that apply may need was deleted, overwritten or corrupted. The bytes
   *     then hold placeholders, which {@link #write} recognizes
   */
  record Found(ByteBuffer bytes, boolean whole) {}
}
