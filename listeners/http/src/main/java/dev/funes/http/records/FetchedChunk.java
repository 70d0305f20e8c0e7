package dev.funes.http.records;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.FetchResult;
import dev.funes.broker.Isolation;
import dev.funes.record.LogRecord;
import java.util.List;

/**
 * The records of one fetch result.
 *
 * @param nextOffset where the partition continues, after the records that did not match the filter
 * @param endOffset the end offset of the replica that was read, or its stable offset when reading
 *     committed
 */
record FetchedChunk(int partition, List<LogRecord> records, long nextOffset, long endOffset) {
  /** Throws a {@link BrokerException} if the result says that the partition cannot be read. */
  static FetchedChunk of(TopicAccess topic, FetchResult result) {
    return switch (result.content()) {
      case FetchResult.Records(List<LogRecord> records, long next) ->
          of(topic, result, records, next);
      case FetchResult.Progress(long next) -> of(topic, result, List.of(), next);
      case FetchResult.EndReached(long next) -> of(topic, result, List.of(), next);
      case FetchResult.OutOfRange(long offset) ->
          throw new BrokerException(
              BrokerErrors.retry(
                  "offset %d of partition %d was deleted while it was read"
                      .formatted(offset, result.partition()),
                  0));
      case FetchResult.TopicRecreated() -> throw topic.deleted();
      case FetchResult.Failed(BrokerError error) ->
          throw error.code() == ErrorCode.UNKNOWN_TOPIC
              ? topic.deleted()
              : new BrokerException(
                  // A read changes nothing, so it can be repeated after a lost response.
                  error.code() == ErrorCode.UNKNOWN_OUTCOME
                      ? BrokerErrors.unavailable(error.message())
                      : error);
      case FetchResult.Batches _, FetchResult.FileBatches _ ->
          throw new IllegalStateException("expected decoded records");
    };
  }

  private static FetchedChunk of(
      TopicAccess topic, FetchResult result, List<LogRecord> records, long nextOffset) {
    FetchResult.Source source = result.source();
    boolean committed = topic.isolation() == Isolation.READ_COMMITTED;
    return new FetchedChunk(
        result.partition(),
        records,
        nextOffset,
        committed ? source.stableOffset() : source.endOffset());
  }
}
