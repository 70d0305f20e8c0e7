package dev.funes.client;

import java.util.List;

/**
 * One page of a consumer group's offset history.
 *
 * @param entries the entries, newest first
 * @param more true if older entries exist; pass the id of the last entry to {@link
 *     Admin#offsetHistory} to get them
 */
public record OffsetHistoryPage(List<OffsetHistoryEntry> entries, boolean more) {
  /** Copies the list. */
  public OffsetHistoryPage {
    entries = List.copyOf(entries);
  }
}
