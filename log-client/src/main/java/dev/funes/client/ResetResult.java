package dev.funes.client;

import java.util.List;

/**
 * The result of an offset reset, or of a dry run.
 *
 * @param historyId the id of the reset's history entry; 0 for a dry run
 * @param undoneId for an undo, the id of the entry that was undone; otherwise 0
 * @param offsets the affected offsets, sorted by topic and partition
 */
public record ResetResult(long historyId, long undoneId, List<ResetOffset> offsets) {
  /** Copies the list. */
  public ResetResult {
    offsets = List.copyOf(offsets);
  }
}
