package dev.funes.client;

import java.util.List;

/**
 * One entry in a consumer group's offset history.
 *
 * @param id the entry's id; ids increase within a group but are not consecutive
 * @param timeMillis the time of the change in epoch milliseconds
 * @param cause the reason for the change
 * @param memberId the member that committed; empty for a reset or a commit by a non-member
 * @param undoneId for an undo, the id of the entry that was undone; otherwise 0
 * @param changes the changed offsets, sorted by topic and partition
 */
public record OffsetHistoryEntry(
    long id,
    long timeMillis,
    OffsetCause cause,
    String memberId,
    long undoneId,
    List<OffsetChange> changes) {
  /** Copies the list. */
  public OffsetHistoryEntry {
    changes = List.copyOf(changes);
  }
}
