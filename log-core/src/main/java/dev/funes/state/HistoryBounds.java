package dev.funes.state;

/**
 * The range of a consumer group's offset history.
 *
 * @param newestId the id of the last entry; 0 before the first
 * @param completeFromId commits before this id have been trimmed. Entries with other causes are
 *     kept longer, and may be older
 */
public record HistoryBounds(long newestId, long completeFromId) {
  /** The bounds of an empty history. */
  static final HistoryBounds NOTHING = new HistoryBounds(0, 1);
}
