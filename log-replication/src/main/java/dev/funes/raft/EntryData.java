package dev.funes.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Stores command data in the state machine's own files instead of the Raft log, so that it is
 * written only once.
 *
 * <p>The data is replicated with its command, and each replica makes it durable before it writes
 * the command to its Raft log. The command may never be committed; its data is then overwritten or
 * left unused.
 */
public interface EntryData {

  /** For a state machine that keeps all command data in the Raft log. */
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
   * Writes a command's data before the command is written to the Raft log. One thread calls it, in
   * log order, possibly far ahead of apply.
   *
   * @param data the submitted chunks, some of which may have been merged; must not be modified
   * @throws IOException if the write fails, which stops the node
   */
  void write(long term, long index, ByteBuffer command, List<ByteBuffer> data) throws IOException;

  /**
   * Fsyncs the written data, on the thread that wrote it. The commands are written to the Raft log
   * only afterwards.
   *
   * @throws IOException if the fsync fails, which stops the node
   */
  void force() throws IOException;

  /** Reads back the data of an entry of the given term, to replicate it. Thread-safe. */
  Found read(long term, ByteBuffer command);

  /**
   * Reports a leader's commit index, before the entries of the same request are written.
   * Thread-safe; must not block.
   */
  default void leaderCommitted(long index) {}

  /**
   * Returns a committed Raft index that survives a power loss, or -1 if there is none. It covers
   * every entry whose data was discarded on purpose. Thread-safe.
   */
  default long committedIndex() {
    return -1;
  }

  /**
   * The data of a command, as read back.
   *
   * @param bytes has the length of the original data
   * @param intact false if data that apply may need was deleted, overwritten or corrupted. The
   *     bytes then hold placeholders, which {@link #write} recognizes
   */
  record Found(ByteBuffer bytes, boolean intact) {}
}
