package dev.funes.client;

import dev.funes.record.TimeWindow;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Reads one partition of a replay on its own stream, and prefetches up to its share of the buffer.
 * Only the replay's thread uses it, except for {@link #stop}.
 */
final class ReplayReader {
  final TopicPartition partition;
  private final ReadPosition position;
  private final Fetcher fetcher;
  private final ReadPositions positions;
  private final boolean keepsStream;
  private final TimeWindow times;
  private final Queue<ConsumedRecord> records = new ArrayDeque<>();
  private volatile boolean stopped;

  /**
   * @param keepsStream whether the stream stays open while records are buffered
   */
  ReplayReader(
      TopicPartition partition,
      ReplayRange range,
      long end,
      ClientConfig config,
      NodeConnections connections,
      Admin admin,
      boolean keepsStream) {
    this.partition = partition;
    this.keepsStream = keepsStream;
    this.positions = new ReadPositions(admin, null);
    this.fetcher = new Fetcher(config, connections, positions, admin);
    positions.assign(List.of(partition));
    positions.filter(range.filter());
    this.times = range.times();
    positions.prefer(times);
    this.position = positions.of(partition);
    position.moveTo(range.from().offset(partition));
    positions.stopAt(Map.of(partition, end));
  }

  /** Reads only the topic with this id; 0 accepts the first that it finds. */
  void expectTopic(long topicId) {
    position.identify(topicId);
  }

  /** Opens the stream, so that it prefetches while the replay waits for other readers. */
  void begin() {
    if (keepsStream && records.isEmpty() && !positions.isAtEnd()) {
      fetch(0);
    }
  }

  /** Peeks at the next record. Returns null at the end or on timeout; see {@link #isAtEnd}. */
  @Nullable ConsumedRecord head(long waitNanosMax) {
    long started = System.nanoTime();
    long left = waitNanosMax;
    while (records.isEmpty() && !positions.isAtEnd() && left >= 0 && !stopped) {
      fetch(left);
      left = waitNanosMax - (System.nanoTime() - started);
    }
    if (!keepsStream && !records.isEmpty()) {
      fetcher.restart();
    }
    return records.peek();
  }

  private void fetch(long waitNanosMax) {
    for (ConsumedRecord each : fetcher.next(waitNanosMax)) {
      if (times.contains(each.record().timestampMillis())) {
        records.add(each);
      }
    }
  }

  FilterCounts filterCounts() {
    return fetcher.filterCounts();
  }

  /** Consumes the record that {@link #head} returned. */
  void advance() {
    var unused = records.remove();
  }

  boolean isAtEnd() {
    return records.isEmpty() && positions.isAtEnd();
  }

  /** Returns the offset below which all records were consumed or filtered out. */
  long nextOffset() {
    ConsumedRecord head = records.peek();
    return head == null ? position.offset() : head.offset();
  }

  /** Ends a wait in {@link #head}. Thread-safe. */
  void stop() {
    stopped = true;
    fetcher.wake();
  }

  void close() {
    fetcher.restart();
  }
}
