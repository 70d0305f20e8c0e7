package dev.funes.broker.group;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.PartitionId;
import dev.funes.proto.v1.FetchOffsetsRequest;
import dev.funes.state.Bookmark;
import dev.funes.state.CommittedOffset;
import dev.funes.state.GroupOffset;
import dev.funes.state.HistoryEntry;
import dev.funes.state.KeyedState;
import dev.funes.state.OffsetChange;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reconstructs a group's earlier committed offsets. It starts from the current ones and reverts
 * history entries, newest first.
 */
final class PastOffsets {
  private static final int PAGE_ENTRIES = 50;
  private static final int READS_MAX = 100;
  private static final long RETRY_MILLIS = 10;
  private static final int EPOCH_UNKNOWN = -1;

  private final KeyedState state;
  private final String group;
  private final Map<PartitionId, GroupOffset> offsets = new HashMap<>();
  private final Deque<HistoryEntry> page = new ArrayDeque<>();
  // All entries with this id or a greater one have been reverted.
  private long revertedFromId;

  private PastOffsets(KeyedState state, String group) {
    this.state = state;
    this.group = group;
  }

  /** Throws a {@link BrokerException} if the history does not reach back far enough. */
  static Collection<GroupOffset> at(KeyedState state, FetchOffsetsRequest request) {
    String group = request.getGroup();
    return switch (request.getAtCase()) {
      case AT_NOT_SET -> state.offsets(group);
      case BOOKMARK -> bookmark(state, group, request.getBookmark()).offsets();
      case HISTORY_ID -> new PastOffsets(state, group).after(request.getHistoryId());
      case TIMESTAMP_MILLIS -> new PastOffsets(state, group).atTime(request.getTimestampMillis());
    };
  }

  /** Throws {@link BrokerException} when there is no such bookmark. */
  static Bookmark bookmark(KeyedState state, String group, String name) {
    GroupStates.requireKnown(state, group);
    Bookmark bookmark = state.bookmark(group, name);
    if (bookmark == null) {
      throw new BrokerException(BrokerErrors.unknownBookmark(group, name));
    }
    return bookmark;
  }

  private Collection<GroupOffset> after(long historyId) {
    GroupStates.requireKnown(state, group);
    readCurrent();
    if (historyId < 0 || historyId >= revertedFromId) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "history_id",
              "history_id must be 0 to %d, the newest entry of group %s, was %d"
                  .formatted(revertedFromId - 1, group, historyId)));
    }
    while (revertedFromId > historyId + 1) {
      revert(next("history_id"));
    }
    return offsets.values();
  }

  private Collection<GroupOffset> atTime(long timeMillis) {
    GroupStates.requireKnown(state, group);
    if (timeMillis < 0) {
      throw new BrokerException(
          BrokerErrors.invalid("timestamp_millis", "timestamp_millis must be 0 or more"));
    }
    readCurrent();
    boolean expired = state.history(group, 0, 1).isEmpty();
    boolean unchanged =
        offsets.values().stream().allMatch(each -> each.offset().commitTimeMillis() <= timeMillis);
    // If all entries have expired, the commit times can still show that nothing has changed.
    if (expired && unchanged) {
      return offsets.values();
    }
    while (revertedFromId > 1) {
      HistoryEntry entry = next("timestamp_millis");
      if (entry.timeMillis() <= timeMillis) {
        break;
      }
      revert(entry);
    }
    return offsets.values();
  }

  /** Reads the offsets and the id of the newest entry consistently, despite concurrent commits. */
  private void readCurrent() {
    for (int i = 0; i < READS_MAX; i++) {
      long newestId = state.historyBounds(group).newestId();
      List<GroupOffset> present = state.offsets(group);
      if (state.historyBounds(group).newestId() == newestId) {
        present.forEach(each -> offsets.put(id(each.topicId(), each.partition()), each));
        revertedFromId = newestId + 1;
        return;
      }
    }
    throw new BrokerException(
        BrokerErrors.retry(
            "group " + group + " kept changing while its history was read", RETRY_MILLIS));
  }

  /** Returns the next entry to revert. */
  private HistoryEntry next(String field) {
    if (page.isEmpty()) {
      page.addAll(state.history(group, revertedFromId, PAGE_ENTRIES));
    }
    HistoryEntry entry = page.poll();
    if (entry == null || entry.id() != revertedFromId - 1) {
      throw historyTooShort(field); // The commits in between are no longer retained.
    }
    return entry;
  }

  private void revert(HistoryEntry entry) {
    entry.changes().forEach(this::revert);
    revertedFromId = entry.id();
  }

  private void revert(OffsetChange change) {
    PartitionId partition = id(change.topicId(), change.partition());
    Long from = change.from();
    if (from == null) {
      offsets.remove(partition);
    } else {
      // An unchanged offset keeps its metadata, leader epoch and commit time.
      GroupOffset known = offsets.get(partition);
      if (known == null || known.offset().offset() != from) {
        offsets.put(
            partition,
            new GroupOffset(
                change.topicId(),
                change.partition(),
                new CommittedOffset(from, EPOCH_UNKNOWN, "", 0)));
      }
    }
  }

  private BrokerException historyTooShort(String field) {
    List<HistoryEntry> oldest = state.history(group, revertedFromId + 1, 1);
    boolean kept = !oldest.isEmpty() && oldest.getFirst().id() == revertedFromId;
    String reach =
        kept
            ? "only goes back to entry %d of %s"
                .formatted(revertedFromId, Instant.ofEpochMilli(oldest.getFirst().timeMillis()))
            : "only contains changes after entry " + (revertedFromId - 1);
    return new BrokerException(
        BrokerErrors.invalid(field, "the history of group " + group + " " + reach));
  }

  private static PartitionId id(long topicId, int partition) {
    return new PartitionId(topicId, partition);
  }
}
