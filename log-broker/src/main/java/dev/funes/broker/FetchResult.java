package dev.funes.broker;

import dev.funes.proto.v1.FilterTally;
import dev.funes.record.InvalidBatchException;
import dev.funes.record.LogRecord;
import dev.funes.record.MirroredBatches;
import dev.funes.record.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.List;

/**
 * One step of a fetch, for one partition.
 *
 * @param topicId 0 if the topic was not resolved
 * @param aborted for a poll that reads committed: the aborted transactions that overlap the
 *     batches, sorted by first offset
 * @param appendMillis with batches, the time of the last append to their segment; otherwise
 *     negative
 */
public record FetchResult(
    String topic,
    int partition,
    long topicId,
    Source source,
    Content content,
    List<Aborted> aborted,
    long appendMillis) {
  public FetchResult(String topic, int partition, long topicId, Source source, Content content) {
    this(topic, partition, topicId, source, content, List.of(), MirroredBatches.UNKNOWN_TIME);
  }

  /** The producer's transactional batches from this offset to its next marker were aborted. */
  public record Aborted(long producerId, long firstOffset) {}

  /**
   * The state of the replica that was read.
   *
   * @param stableOffset every transaction below it has ended
   * @param examinedBytes with a selector, the bytes of the records that the fetch has decoded in
   *     the partition so far
   * @param tally the records that a filter has examined since the previous result
   */
  public record Source(
      long logStartOffset,
      long stableOffset,
      long endOffset,
      boolean follower,
      long examinedBytes,
      FilterTally tally) {
    public static final Source UNKNOWN = new Source(0, 0, 0, false);

    public Source(long logStartOffset, long stableOffset, long endOffset, boolean follower) {
      this(logStartOffset, stableOffset, endOffset, follower, 0, FilterTally.getDefaultInstance());
    }
  }

  /** Data, or the reason why the partition has no more. */
  public sealed interface Content {}

  /**
   * A copy of complete batches. The first may begin before the requested offset, or after it if
   * compaction has left a gap.
   */
  public record Batches(ByteBuffer bytes) implements Content {
    /** Counts the records without markers, from the headers; 0 if a header is corrupt. */
    public long recordCount() {
      long records = 0;
      try {
        for (int position = bytes.position(); position < bytes.limit(); ) {
          RecordBatch batch = RecordBatch.at(bytes, position);
          records += batch.isControl() ? 0 : Math.max(0, batch.recordCount());
          position += batch.sizeBytes();
        }
      } catch (InvalidBatchException e) {
        return 0; // The client reports the corruption.
      }
      return records;
    }
  }

  /**
   * Complete batches in a segment file, which is open until the {@link FetchPoll} is closed. Only a
   * poll returns this. If the segment is deleted meanwhile, the file may end before the batches do.
   */
  public record FileBatches(FileChannel file, long position, int sizeBytes, int recordCount)
      implements Content {}

  /** Decoded records. The fetch continues at {@code nextOffset}. */
  public record Records(List<LogRecord> records, long nextOffset) implements Content {}

  /** The filter or the times matched no record before {@code nextOffset}. */
  public record Progress(long nextOffset) implements Content {}

  /** The requested range is complete. */
  public record EndReached(long nextOffset) implements Content {}

  /** The offset is below the log start offset or beyond the end offset. */
  public record OutOfRange(long requestedOffset) implements Content {}

  /** The topic was deleted and created again, so the offset has no meaning. */
  public record TopicRecreated() implements Content {}

  /** The partition cannot be read. */
  public record Failed(BrokerError error) implements Content {}

  /** A result for a partition whose replica was not reached. */
  public static FetchResult of(FetchRange range, Content content) {
    return new FetchResult(range.topic(), range.partition(), 0, Source.UNKNOWN, content);
  }

  public static FetchResult failed(FetchRange range, BrokerError error) {
    return of(range, new Failed(error));
  }
}
