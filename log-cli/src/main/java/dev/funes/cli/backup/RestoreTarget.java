package dev.funes.cli.backup;

import java.util.List;

/**
 * The topic into which a restore writes.
 *
 * @param ends the end offset of each partition after its offset gap; none if it has no gap
 */
record RestoreTarget(String topic, Kind kind, List<Long> ends) {
  enum Kind {
    /** The topic is created, or its restore continues. */
    NEW,
    /** The same, under another name. */
    COPY,
    /** The topic exists and has the backup's records. Only queues and groups are added. */
    KEPT
  }

  boolean isKept() {
    return kind == Kind.KEPT;
  }
}
