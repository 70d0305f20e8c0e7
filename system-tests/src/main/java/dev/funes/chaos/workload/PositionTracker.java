package dev.funes.chaos.workload;

import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.WorkLog;
import dev.funes.client.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Polls a consumer, records what it returns, and tracks the next offset that each partition should
 * deliver. Not thread-safe.
 */
final class PositionTracker {
  private static final Duration POLL = Duration.ofMillis(500);

  private final WorkloadContext shared;
  private final WorkLog log;
  private final String group;
  private final Map<TopicPartition, Long> next = new HashMap<>();

  /**
   * @param group empty for a consumer without one
   */
  PositionTracker(WorkloadContext shared, WorkLog log, String group) {
    this.shared = shared;
    this.log = log;
    this.group = group;
  }

  Map<TopicPartition, Long> all() {
    return new HashMap<>(next);
  }

  void set(TopicPartition partition, long offset) {
    next.put(partition, offset);
  }

  /** Returns the last position, or -1. */
  long remove(TopicPartition partition) {
    Long position = next.remove(partition);
    return position == null ? -1 : position;
  }

  void clear() {
    next.clear();
  }

  /**
   * Returns the number of records. After an exception, the source may be ahead of the positions.
   */
  int poll(ConsumerAdapter source) {
    long begun = log.now();
    List<ConsumerAdapter.Polled> records = source.poll(POLL);
    skipDeleted(source, records, begun);
    Map<TopicPartition, ReadNote> notes = new HashMap<>();
    for (ConsumerAdapter.Polled record : records) {
      notes
          .computeIfAbsent(
              record.partition(),
              partition -> note(partition, next.getOrDefault(partition, record.offset())))
          .add(record.offset(), record.value());
    }
    notes.forEach((partition, note) -> write(partition, note, begun));
    return records.size();
  }

  /**
   * A consumer that retention has overtaken silently continues at the log start offset. The deleted
   * range is recorded as an empty read; any other jump remains a gap that the checks see.
   */
  private void skipDeleted(
      ConsumerAdapter source, List<ConsumerAdapter.Polled> records, long begun) {
    Map<TopicPartition, Long> firsts = new HashMap<>();
    records.forEach(record -> firsts.putIfAbsent(record.partition(), record.offset()));
    firsts.entrySet().removeIf(first -> first.getValue().equals(next.get(first.getKey())));
    if (firsts.isEmpty()) {
      return;
    }
    Map<TopicPartition, Long> starts = source.startOffsets(firsts.keySet());
    firsts.forEach((partition, first) -> {
      Long expected = next.get(partition);
      long deletedTo = Math.min(first, starts.getOrDefault(partition, 0L));
      if (expected != null && deletedTo > expected) {
        ReadNote note = note(partition, expected);
        note.skipTo(deletedTo);
        write(partition, note, begun);
      }
    });
  }

  private ReadNote note(TopicPartition partition, long fromOffset) {
    return new ReadNote(shared.info.runId(), shared.number(partition), fromOffset);
  }

  private void write(TopicPartition partition, ReadNote note, long begun) {
    next.put(partition, note.nextOffset());
    Op.Reader reader = group.isEmpty() ? Op.Reader.FREE : Op.Reader.GROUP;
    log.read(note.done(log.process(), begun, reader, 0, group, -1));
  }
}
