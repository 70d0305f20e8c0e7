package dev.funes.broker.queue.engine;

import java.util.List;

/** The row that says where the unread records of each priority level are, and their number. */
record StoredLevels(long count, Doubt doubt, List<LevelSpans.Span> spans) {
  static final StoredLevels NONE = new StoredLevels(0, Doubt.NONE, List.of());

  /** Why the count may be too high. The order is part of the stored format. */
  enum Doubt {
    NONE,
    COMPACTED,
    REMOVED,
    REWOUND
  }
}
