package dev.funes.http.admin;

import dev.funes.cluster.TopicName;
import dev.funes.proto.v1.HistoryEntry;
import dev.funes.proto.v1.OffsetCause;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Follows a history from its newest entry, to learn what has been undone and what is next. */
final class UndoTracker {
  private final Map<Long, Long> undoneBy = new HashMap<>();
  private long undoableId;

  /** Entries must come newest first, without a gap other than commits. They may repeat. */
  void add(HistoryEntry entry) {
    if (entry.getCause() == OffsetCause.OFFSET_CAUSE_UNDO) {
      undoneBy.put(entry.getUndoneId(), entry.getId());
    } else if (undoableId == 0
        && entry.getCause() != OffsetCause.OFFSET_CAUSE_COMMIT
        && !undoneBy.containsKey(entry.getId())
        && hasExistingTopic(entry)) {
      undoableId = entry.getId();
    }
  }

  /** The entry that an undo would revert; 0 if it is not among those seen. */
  long undoableId() {
    return undoableId;
  }

  @Nullable Long undoneBy(long id) {
    return undoneBy.get(id);
  }

  /** The history lists a deleted topic under a text that is not a valid name. */
  private static boolean hasExistingTopic(HistoryEntry entry) {
    return entry.getChangesList().stream()
        .anyMatch(change -> TopicName.problem(change.getTopic()) == null);
  }
}
