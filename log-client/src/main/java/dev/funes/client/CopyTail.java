package dev.funes.client;

import dev.funes.record.LogRecord;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Recovers a copy's progress from its last record in a target partition. Calls block. */
final class CopyTail {
  private static final long WINDOW_RECORDS = 4_096;
  private static final int WINDOW_GROWTH = 4;

  /** The position header of the record at an offset of the target. */
  record Mark(long offset, SortedMap<TopicPartition, Long> position) {}

  private final ClientConfig config;
  private final WaitListener waits;
  private final Admin admin;
  private final CopyTopics topics;
  private final String id;

  CopyTail(ClientConfig config, WaitListener waits, Admin admin, CopyTopics topics, String id) {
    this.topics = topics;
    this.config = config;
    this.waits = waits;
    this.admin = admin;
    this.id = id;
  }

  long offset(TopicPartition partition, LogPosition position) {
    ListedOffset listed = admin.listOffsets(Map.of(partition, position)).get(partition);
    if (listed == null) {
      throw new FunesException(
          ErrorCode.INTERNAL, "the cluster returned no offset for " + partition);
    }
    return listed.offset();
  }

  /** True if retention, a trim or compaction may have removed records between two offsets. */
  boolean hasLostRecords(TopicPartition partition, long logStart, long from, long to) {
    // Transaction markers leave gaps too, so these count only where compaction could be the cause.
    return from < to
        && (from < logStart
            || (topics.isTargetCompacted()
                && admin.countRecords(
                        Cut.of(Map.of(partition, from)), Cut.of(Map.of(partition, to)))
                    < to - from));
  }

  /**
   * Returns the last position header between two offsets, or null. It searches backwards in growing
   * windows, with a filter that the nodes evaluate.
   */
  @Nullable Mark last(TopicPartition partition, long from, long to) {
    long end = to;
    long window = WINDOW_RECORDS;
    while (end > from) {
      long start = Math.max(from, end - window);
      Mark found = lastWithin(partition, start, end);
      if (found != null) {
        return found;
      }
      end = start;
      window *= WINDOW_GROWTH;
    }
    return null;
  }

  /** Opens a replay of all records that the copy has written to a topic. */
  Replay copies(String target) {
    Cut start = admin.cut(List.of(target), new LogPosition.Start());
    Cut end = admin.cut(List.of(target), new LogPosition.End());
    return Replay.open(
        config, ReplayRange.between(start, end).withFilter(CopyMark.filter(id)), waits);
  }

  private @Nullable Mark lastWithin(TopicPartition partition, long from, long to) {
    ReplayRange range =
        ReplayRange.between(Cut.of(Map.of(partition, from)), Cut.of(Map.of(partition, to)))
            .withFilter(CopyMark.positionFilter(id));
    Mark last = null;
    try (Replay replay = Replay.open(config, range, waits)) {
      while (replay.hasNext()) {
        LogRecord record = replay.next().record();
        topics.checkSources(CopyMark.topicIds(record));
        topics.checkPartitionCount(CopyMark.partitionCount(record));
        SortedMap<TopicPartition, Long> position = CopyMark.position(record);
        last = position == null ? last : new Mark(record.offset(), position);
      }
    }
    return last;
  }
}
