package dev.funes.client;

/** What removes records from a topic. */
public enum CleanupPolicy {
  /** Retention deletes the oldest segments. This is the default. */
  DELETE,
  /** Compaction removes a record once a later one has the same key. Retention does not apply. */
  COMPACT,
  /** Both apply, so retention also deletes the latest record of a key. */
  COMPACT_AND_DELETE,
  /** Neither applies, as with an empty {@code cleanup.policy}. */
  NONE;

  /** Returns true if a topic with this policy is compacted. */
  public boolean compacts() {
    return this == COMPACT || this == COMPACT_AND_DELETE;
  }

  /** Returns true if the retention settings apply to a topic with this policy. */
  public boolean hasRetention() {
    return this == DELETE || this == COMPACT_AND_DELETE;
  }
}
