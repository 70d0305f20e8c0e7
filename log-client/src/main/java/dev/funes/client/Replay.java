package dev.funes.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records between two {@link Cut cuts} in a repeatable order: merged by timestamp, or one
 * partition after another.
 *
 * <pre>{@code
 * Cut from = admin.cut(List.of("orders", "payments"), new LogPosition.Timestamp(monday));
 * Cut to = admin.cut(List.of("orders", "payments"), new LogPosition.Timestamp(tuesday));
 * try (Replay replay = Replay.open(config, ReplayRange.between(from, to))) {
 *   while (replay.hasNext()) {
 *     handle(replay.next());
 *   }
 * }
 * }</pre>
 *
 * <p>Between cuts at times, it has exactly the records whose timestamps lie between them.
 *
 * <p>The merge compares the next record of each partition and returns the one with the lowest
 * timestamp. Ties are broken by topic name and then by partition number. Records of one partition
 * are always in offset order, even if their timestamps decrease.
 *
 * <p>A replay buffers up to 32 MiB of fetched data in total, or 64 KiB per partition if that is
 * more, plus one decoded response per partition. It ignores the prefetch, fetch size and offset
 * reset settings of its {@link ClientConfig}. If a node fails, it continues on another node.
 *
 * <p>Not thread-safe, except for {@link #stop()}.
 */
public final class Replay implements Iterator<ConsumedRecord>, AutoCloseable {
  private static final long BUFFER_BYTES_MAX = 32L << 20;
  private static final int RESPONSE_BYTES_MIN = 64 << 10;
  private static final int RESPONSE_BYTES_MAX = 1 << 20;

  /** With more partitions, idle streams are closed, to stay below a node's limit per connection. */
  private static final int STREAMS_MAX = 48;

  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final Comparator<Head> BY_TIME =
      Comparator.comparingLong((Head head) -> head.record.record().timestampMillis())
          .thenComparing(head -> head.reader.partition);

  private record Head(ConsumedRecord record, ReplayReader reader) {}

  private final NodeConnections connections;
  private final Admin admin;
  private final ReplayRange range;
  private final List<ReplayReader> readers = new ArrayList<>();
  private final PriorityQueue<Head> heads = new PriorityQueue<>(BY_TIME);
  // The readers that are not in {@code heads}. A merge by time must wait for all of them.
  private final Deque<ReplayReader> waiting = new ArrayDeque<>();
  private boolean started;
  private volatile boolean stopped;

  private Replay(ClientConfig config, ReplayRange range, WaitListener waits) {
    this.connections = new NodeConnections(config, System::nanoTime, waits);
    this.range = range;
    this.admin = Admin.over(connections, config);
    int count = range.from().offsets().size();
    ClientConfig each = shareOf(config, range.order() == ReplayRange.Order.BY_TIME ? count : 1);
    Cut end = range.end();
    for (TopicPartition partition : range.from().offsets().keySet()) {
      readers.add(
          new ReplayReader(
              partition,
              range,
              end.offset(partition),
              each,
              connections,
              admin,
              count <= STREAMS_MAX));
    }
    waiting.addAll(readers);
  }

  /** Creates a replay of a range. It connects on first use. */
  public static Replay open(ClientConfig config, ReplayRange range) {
    return open(config, range, WaitListener.NONE);
  }

  /** Like {@link #open(ClientConfig, ReplayRange)}, and reports what the replay is waiting for. */
  public static Replay open(ClientConfig config, ReplayRange range, WaitListener waits) {
    return new Replay(config, range, waits);
  }

  private static ClientConfig shareOf(ClientConfig config, int partitionCount) {
    long share = BUFFER_BYTES_MAX / partitionCount;
    int response = (int) Math.max(RESPONSE_BYTES_MIN, Math.min(share / 2, RESPONSE_BYTES_MAX));
    return config.toBuilder()
        .fetchResponseBytesMax(response)
        .prefetchBytes(Math.max(response, share))
        .offsetReset(OffsetReset.ERROR)
        .build();
  }

  /**
   * Returns true if there is another record. Blocks until that is known or {@link #stop()} is
   * called.
   *
   * @throws OffsetOutOfRangeException if part of the range is outside the log, or a topic was
   *     deleted and re-created during the replay
   * @throws FunesException INVALID_ARGUMENT for an invalid filter; TIMEOUT if a transaction in the
   *     range stays open for {@link ClientConfig#requestTimeout()}; another code if a fetch fails
   *     permanently or for longer than {@link ClientConfig#deliveryTimeout()}
   */
  @Override
  public boolean hasNext() {
    return head() != null;
  }

  /**
   * Returns the next record. Blocks and fails in the same way as {@link #hasNext()}.
   *
   * @throws NoSuchElementException if the replay is complete or stopped
   */
  @Override
  public ConsumedRecord next() {
    Head head = head();
    if (head == null) {
      throw new NoSuchElementException("the replay has no more records");
    }
    heads.remove();
    head.reader.advance();
    waiting.addFirst(head.reader);
    return head.record;
  }

  /** Some readers start much later than others, and must not read a re-created topic then. */
  private void identifyTopics() {
    Map<String, Long> ids = new HashMap<>();
    try {
      for (ReplayReader reader : readers) {
        if (!reader.isAtEnd() && !stopped) {
          reader.expectTopic(
              ids.computeIfAbsent(reader.partition.topic(), name -> admin.topic(name).topicId()));
        }
      }
    } catch (FunesException e) {
      // The readers retry for the delivery timeout, and then report the failure.
    }
  }

  private @Nullable Head head() {
    if (!started) {
      identifyTopics();
      admin.parts.openTransactions.awaitIfReachable(range.end(), () -> stopped);
      started = true;
    }
    switch (range.order()) {
      case BY_TIME -> fillAll();
      case BY_PARTITION -> fillFirst();
    }
    return stopped ? null : heads.peek();
  }

  private void fillAll() {
    if (waiting.size() > 1) {
      waiting.forEach(ReplayReader::begin);
    }
    while (!waiting.isEmpty() && !stopped) {
      fill(waiting.getFirst());
    }
  }

  private void fillFirst() {
    while (heads.isEmpty() && !waiting.isEmpty() && !stopped) {
      fill(waiting.getFirst());
    }
  }

  /**
   * Waits for the first waiting reader's next record or its end. After a timeout or a stop, the
   * reader stays queued.
   */
  private void fill(ReplayReader reader) {
    ConsumedRecord record = reader.head(WAIT_NANOS);
    if (record != null) {
      heads.add(new Head(record, reader));
      waiting.removeFirst();
    } else if (reader.isAtEnd()) {
      waiting.removeFirst();
      reader.close();
    }
  }

  /** Returns the range that this replay reads. */
  public ReplayRange range() {
    return range;
  }

  /** Returns the current position. A new replay from this cut resumes where this one is. */
  public Cut position() {
    SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
    readers.forEach(reader -> offsets.put(reader.partition, reader.nextOffset()));
    return range.from().withOffsets(offsets);
  }

  /** Returns the totals of the records that the range's filter has examined so far. */
  public FilterCounts filterCounts() {
    return readers.stream()
        .map(ReplayReader::filterCounts)
        .reduce(FilterCounts.NONE, FilterCounts::plus);
  }

  /** Ends the replay early, so that {@link #hasNext()} returns false. Any thread may call it. */
  public void stop() {
    stopped = true;
    readers.forEach(ReplayReader::stop);
  }

  /** Stops the replay and closes its connections. */
  @Override
  public void close() {
    stopped = true;
    readers.forEach(ReplayReader::close);
    connections.close();
  }
}
