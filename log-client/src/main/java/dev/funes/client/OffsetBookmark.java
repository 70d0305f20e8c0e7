package dev.funes.client;

import java.util.List;

/**
 * A named snapshot of a consumer group's committed offsets.
 *
 * @param name the bookmark's name
 * @param timeMillis the creation time in epoch milliseconds
 * @param offsets the offsets, sorted by topic and partition
 */
public record OffsetBookmark(String name, long timeMillis, List<CommittedOffset> offsets) {
  /** Copies the list. */
  public OffsetBookmark {
    offsets = List.copyOf(offsets);
  }
}
