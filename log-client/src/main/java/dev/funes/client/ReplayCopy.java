package dev.funes.client;

import dev.funes.record.LogRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Copies the records of a {@link Replay} to a topic exactly once. If the process dies, a new copy
 * with the same id resumes it in the same order, without gaps or duplicates.
 *
 * <pre>{@code
 * try (ReplayCopy copy = ReplayCopy.open(config, "orders-again", "2026-11-22");
 *     Replay replay = Replay.open(config, copy.remaining(range))) {
 *   replay.forEachRemaining(copy::add);
 *   copy.flush();
 * }
 * }</pre>
 *
 * <p>A record's key selects its target partition. A record without a key goes to its source
 * partition number modulo the target's partition count. A copy keeps the count of its first run.
 * Each record keeps its timestamp and headers, and gains the headers {@code funes-source-topic},
 * {@code funes-source-partition}, {@code funes-source-offset}, {@code funes-source-timestamp} and
 * {@code funes-replay} (the copy id). The last record of each batch also carries {@code
 * funes-replay-position}, {@code funes-replay-topic-ids} and, once the target has grown, {@code
 * funes-replay-partitions}, from which a later run resumes. A copy into the topic of an exchange
 * omits {@code funes-exchange}, so that the exchange routes it.
 *
 * <p>Other producers may write to the target at the same time, but they slow the copy down. Not
 * thread-safe.
 */
public final class ReplayCopy implements AutoCloseable {
  private static final Pattern ID = Pattern.compile("[a-zA-Z0-9._-]{1,100}");

  /** The maximum header bytes per source partition: the topic name twice, plus numbers. */
  private static final int SLACK_BYTES = 640;

  private final ClientConfig config;
  private final WaitListener waits;
  private final String targetTopic;
  private final int recordBytesMax;
  private final Producer producer;
  private final Admin admin;
  private final CopyTopics topics;
  private final CopyRouting routing;
  private final CopyCheckpoint checkpoint;
  private boolean isFlushed;
  private final List<CopyLane> lanes = new ArrayList<>();
  private final SortedMap<TopicPartition, Long> position = new TreeMap<>();

  private ReplayCopy(ClientConfig config, String topic, String id, WaitListener waits) {
    if (!ID.matcher(id).matches()) {
      throw new IllegalArgumentException(
          "id: '" + id + "' must be 1 to 100 characters from [a-zA-Z0-9._-]");
    }
    this.config = config;
    this.waits = waits;
    this.targetTopic = topic;
    this.recordBytesMax = config.recordBytesMax();
    this.producer = Producer.open(config, waits);
    // A conditional append needs the real end offset, and the copy's own records may follow another
    // producer's open transaction.
    ClientConfig uncommitted = config.toBuilder().isolation(Isolation.READ_UNCOMMITTED).build();
    this.admin = Admin.open(uncommitted, waits);
    try {
      TopicInfo target = admin.topic(topic);
      this.topics = new CopyTopics(admin, id, target);
      this.checkpoint = new CopyCheckpoint(admin.parts.lookups, target, id, topics);
      CopyTail tail = new CopyTail(uncommitted, waits, admin, topics, id);
      for (int partition = 0; partition < target.partitionCount(); partition++) {
        lanes.add(
            new CopyLane(
                new TopicPartition(topic, partition), id, producer, tail, topics, checkpoint));
      }
      this.routing = new CopyRouting(topic, lanes, tail, topics);
      lanes.subList(topics.partitionCount(), lanes.size()).clear();
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /**
   * Opens a copy and searches the target for the progress of earlier runs with the same id. If
   * there were none, the nodes scan the entire target topic once.
   *
   * @param topic the target topic, which must exist and must not be one of the source topics
   * @param id 1 to 100 characters from {@code [a-zA-Z0-9._-]}; use a new id for a different range
   *     or filter
   * @throws FunesException UNKNOWN_TOPIC; INVALID_ARGUMENT if earlier runs used different partition
   *     counts
   * @throws IllegalArgumentException if the id is invalid
   */
  public static ReplayCopy open(ClientConfig config, String topic, String id) {
    return open(config, topic, id, WaitListener.NONE);
  }

  /** Like {@link #open(ClientConfig, String, String)}, and reports what the copy is waiting for. */
  public static ReplayCopy open(ClientConfig config, String topic, String id, WaitListener waits) {
    return new ReplayCopy(config, topic, id, waits);
  }

  /**
   * Returns the part of a range that remains to be replayed. It can include records that are
   * already copied, which {@link #add} skips.
   *
   * @throws FunesException INVALID_ARGUMENT if a source topic was deleted and re-created since an
   *     earlier run of this copy, or if the partition count of that run is needed and unknown
   */
  public ReplayRange remaining(ReplayRange range) {
    Cut end = range.end();
    SortedMap<TopicPartition, Long> from = new TreeMap<>();
    for (TopicPartition source : range.from().offsets().keySet()) {
      topics.checkSource(source.topic());
      long first = range.from().offset(source);
      long next = Long.MAX_VALUE;
      for (CopyLane lane : lanes) {
        Long there = lane.next(source);
        next = Math.min(next, there == null ? first : there);
      }
      from.put(source, Math.max(first, Math.min(next, end.offset(source))));
    }
    ReplayRange rest =
        new ReplayRange(range.from().withOffsets(from), range.to(), range.order(), range.filter());
    if (routing.isAmbiguous()
        && from.keySet().stream()
            .allMatch(source -> topics.sourceIds().containsKey(source.topic()))) {
      // Fail before the first batch records a count, which later runs would trust.
      try (Replay replay = Replay.open(config, rest, waits)) {
        replay.forEachRemaining(routing::check);
      }
    }
    return rest;
  }

  /**
   * Adds a record to the copy, unless it is already in the target. Records are batched. When a
   * batch is full, this method blocks until the previous batch for that partition is acknowledged.
   *
   * @throws FunesException RECORD_TOO_LARGE if the added headers take the record over {@link
   *     ClientConfig#recordBytesMax()}; another code if a write fails permanently or for longer
   *     than {@link ClientConfig#deliveryTimeout()}. After a failed write, close this copy and open
   *     a new one with the same id
   */
  public void add(ConsumedRecord record) {
    topics.checkSource(record.topic());
    checkSize(record);
    routing.check(record);
    CopyLane lane = lanes.get(routing.partition(record));
    if (!lane.isDone(record)) {
      checkpoint.begin(lanes);
    }
    isFlushed = false;
    position.put(record.topicPartition(), record.offset() + 1);
    lane.add(record, position);
  }

  private void checkSize(ConsumedRecord record) {
    LogRecord source = record.record();
    int slack = SLACK_BYTES * (2 + position.size());
    if (RecordSize.bytes(source.key(), source.value(), source.headers()) + slack < recordBytesMax) {
      return;
    }
    ProducerRecord copy =
        CopyMark.copy(record, new TopicPartition(targetTopic, 0), "", position, topics);
    long bytes = RecordSize.bytes(copy.key(), copy.value(), copy.headers());
    if (bytes > recordBytesMax) {
      throw new FunesException(
          ErrorCode.RECORD_TOO_LARGE,
          "the record at offset %d of %s is %d bytes with its replay headers, which exceeds the limit of %d bytes (recordBytesMax)"
              .formatted(record.offset(), record.topicPartition(), bytes, recordBytesMax),
          "record",
          recordBytesMax,
          null);
    }
  }

  /**
   * Sends all buffered records and waits until they are acknowledged.
   *
   * @throws FunesException if a write fails, as for {@link #add}
   */
  public void flush() {
    lanes.forEach(lane -> lane.send(position));
    lanes.forEach(CopyLane::settle);
    isFlushed = true;
  }

  /** Returns the number of records that this instance has written. */
  public long copied() {
    return lanes.stream().mapToLong(CopyLane::copied).sum();
  }

  /** Returns the number of added records that were already in the target. */
  public long skipped() {
    return lanes.stream().mapToLong(CopyLane::skipped).sum();
  }

  /**
   * Closes the copy without flushing. Records that are still buffered are not copied. After a
   * flush, it stores the progress in the cluster, where that outlasts the copied records.
   */
  @Override
  public void close() {
    try (admin;
        producer) {
      if (isFlushed) {
        isFlushed = false;
        checkpoint.finish(lanes, position);
      }
    } catch (FunesException e) {
      // The records are copied, and the next run resumes from their headers, as after a crash.
    }
  }
}
