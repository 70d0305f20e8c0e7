package dev.funes.state;

import java.util.List;

/**
 * One change of a consumer group's committed offsets.
 *
 * @param id counts the group's entries, starting at 1
 * @param timeMillis the leader's time
 * @param memberId the member that committed; empty if no member made the change
 * @param undoneId for an UNDO, the entry that it reverted; otherwise 0
 * @param changes in request order, at most one per partition
 */
public record HistoryEntry(
    long id,
    long timeMillis,
    OffsetCause cause,
    String memberId,
    long undoneId,
    List<OffsetChange> changes) {

  public HistoryEntry {
    changes = List.copyOf(changes);
  }
}
