package dev.funes.client;

import java.util.List;

/** The target of {@link Admin#resetOffsets}. */
public sealed interface ResetTo {
  /** The log start offset: that of the oldest retained record. */
  record Start() implements ResetTo {}

  /** The end offset: the next offset to be written. */
  record End() implements ResetTo {}

  /** The same offset in every partition, clamped to the bounds of each log. */
  record Offset(long offset) implements ResetTo {}

  /** The first record with a timestamp at or after the given one, in epoch milliseconds. */
  record Timestamp(long millis) implements ResetTo {}

  /** Each committed offset plus a number of records, which may be negative. */
  record ShiftBy(long records) implements ResetTo {}

  /** The offsets in a bookmark. Partitions that are not in it are unchanged. */
  record Bookmark(String name) implements ResetTo {}

  /**
   * An explicit offset per partition, clamped to the bounds of its log. Other partitions are
   * unchanged.
   *
   * @param targets the new offsets
   * @param cause the cause to record in the history: RESET, IMPORT or COPY
   */
  record Targets(List<OffsetTarget> targets, OffsetCause cause) implements ResetTo {
    /** Copies the list. */
    public Targets {
      targets = List.copyOf(targets);
    }
  }

  /** The offsets before the most recent change that can be undone; see {@link Admin#undoReset}. */
  record Undo() implements ResetTo {}
}
