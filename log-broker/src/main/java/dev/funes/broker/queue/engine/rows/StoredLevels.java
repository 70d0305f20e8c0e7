package dev.funes.broker.queue.engine.rows;

import java.util.List;

/** The row that says where the unread records of each priority level are, and their number. */
public record StoredLevels(long count, Doubt doubt, List<LevelSpans.Span> spans) {
  public static final StoredLevels NONE = new StoredLevels(0, Doubt.NONE, List.of());

  /** Why the count may be too high. The order is part of the stored format. */
  public enum Doubt {
    NONE,
    COMPACTED,
    REMOVED,
    REWOUND
  }
}
