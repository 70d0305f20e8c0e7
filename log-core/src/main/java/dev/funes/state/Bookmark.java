package dev.funes.state;

import java.util.List;

/**
 * A named snapshot of a consumer group's committed offsets.
 *
 * @param timeMillis the leader's time when it was created
 * @param offsets sorted by topic id and partition
 */
public record Bookmark(String name, long timeMillis, List<GroupOffset> offsets) {
  public Bookmark {
    offsets = List.copyOf(offsets);
  }
}
