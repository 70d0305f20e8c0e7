package dev.funes.kafka.log;

import dev.funes.broker.AppendResult;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.record.RecordBatch;
import java.util.LinkedHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;

/**
 * Remembers the batches of one connection that failed with a retriable error. The batches behind
 * one are out of sequence, and get the same error instead of a sequence error, on which librdkafka
 * starts a new epoch and may write duplicates, and kafkajs gives up.
 *
 * <p>A batch above sequence 0 from an unknown producer gets a retriable error too. A producer
 * retries its oldest batch first, so if it repeats this one, no earlier batch remains that it could
 * overtake.
 *
 * <p>Not thread-safe. It must see the results of a partition in the order of the requests.
 */
final class SequenceGaps {
  /** After this time a producer that has abandoned the failed batch gets the real error. */
  static final long LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final int GAPS_MAX = 10_000;

  private static final BrokerError REPEAT_FIRST =
      BrokerErrors.retry(
          "the partition does not know the producer, which must repeat its oldest batch", 0);

  private record Source(TopicPartition partition, long producerId, short epoch) {}

  /** The producer has yet to resend the sequences from first to last. */
  private record Gap(int first, int last, BrokerError error, long failedNanos) {}

  private final LinkedHashMap<Source, Gap> gaps = new LinkedHashMap<>();
  private final LongSupplier nanos;

  SequenceGaps(LongSupplier nanos) {
    this.nanos = nanos;
  }

  static boolean isSequenceError(BrokerError error) {
    return error.code() == ErrorCode.OUT_OF_ORDER_SEQUENCE
        || error.code() == ErrorCode.UNKNOWN_PRODUCER;
  }

  /** True if an unknown producer repeats its oldest batch, as it was asked to. */
  boolean resumesSequence(ProducedBatch batch) {
    RecordBatch header = gaps.isEmpty() ? null : batch.idempotentHeader();
    if (header == null) {
      return false;
    }
    Gap gap = gaps.get(new Source(batch.partition(), header.producerId(), header.producerEpoch()));
    return gap != null && gap.error.equals(REPEAT_FIRST) && gap.first == header.baseSequence();
  }

  /** Returns the result to report. */
  AppendResult report(ProducedBatch batch, AppendResult result) {
    if (gaps.isEmpty() && result instanceof AppendResult.Appended) {
      return result;
    }
    RecordBatch header = batch.idempotentHeader();
    if (header == null) {
      return result;
    }
    Source source = new Source(batch.partition(), header.producerId(), header.producerEpoch());
    Gap gap = gaps.remove(source);
    if (gap != null && nanos.getAsLong() - gap.failedNanos > LIFETIME_NANOS) {
      gap = null;
    }
    int first = header.baseSequence();
    int last =
        gap != null && isAfter(gap.last, header.lastSequence()) ? gap.last : header.lastSequence();
    boolean behindGap = gap != null && isAfter(first, gap.first);
    if (!(result instanceof AppendResult.Failed(BrokerError error, var _))) {
      if (gap != null && last != header.lastSequence()) {
        int next = (header.lastSequence() + 1) & Integer.MAX_VALUE;
        put(
            source,
            new Gap(isAfter(gap.first, next) ? gap.first : next, last, gap.error, gap.failedNanos));
      }
    } else if (isRetriable(error)) {
      put(
          source,
          new Gap(gap != null && behindGap ? gap.first : first, last, error, nanos.getAsLong()));
    } else if (gap != null && behindGap && isSequenceError(error)) {
      put(source, new Gap(gap.first, last, gap.error, gap.failedNanos));
      return new AppendResult.Failed(gap.error);
    } else if (error.code() == ErrorCode.UNKNOWN_PRODUCER) {
      put(source, new Gap(first, last, REPEAT_FIRST, nanos.getAsLong()));
      return new AppendResult.Failed(REPEAT_FIRST);
    }
    return result;
  }

  private void put(Source source, Gap gap) {
    gaps.put(source, gap);
    if (gaps.size() > GAPS_MAX) {
      gaps.pollFirstEntry();
    }
  }

  /** Sequences wrap from 2^31 - 1 to 0. */
  private static boolean isAfter(int sequence, int other) {
    return ((sequence - other) << 1) > 0;
  }

  private static boolean isRetriable(BrokerError error) {
    return switch (error.code()) {
      case NOT_LEADER,
          UNAVAILABLE,
          RETRY,
          UNKNOWN_OUTCOME,
          DISK_FULL,
          UNKNOWN_TOPIC,
          UNKNOWN_PARTITION ->
          true;
      default -> false;
    };
  }
}
