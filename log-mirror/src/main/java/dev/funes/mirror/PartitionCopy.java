package dev.funes.mirror;

import dev.funes.client.DatedBatches;
import dev.funes.client.FunesException;
import dev.funes.client.MirrorAdmin;
import dev.funes.client.MirrorInfo;
import dev.funes.client.TopicPartition;
import dev.funes.record.RecordBatch;
import java.util.List;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** The copying of one partition, from a checked position until the first failure. Thread-safe. */
final class PartitionCopy {
  private final MirrorInfo mirror;
  private final TopicPartition partition;
  private final long untilMillis;
  private volatile long end;
  private volatile boolean ended;
  private volatile @Nullable String error;

  /** Where batches come from. */
  enum Origin {
    /** Kafka, whose segments span all of {@code segment.ms}. */
    KAFKA,
    /** Another Funes cluster. */
    FUNES,
    /** A fork's original or a backup. The ids in their headers do not count for deduplication. */
    SNAPSHOT;

    private DatedBatches dated(List<RecordBatch> batches, List<Long> appendMillis) {
      var dated = new DatedBatches(batches, appendMillis, /* fullSegments= */ this == KAFKA);
      return this == SNAPSHOT ? dated : dated.withRememberedIds();
    }
  }

  PartitionCopy(MirrorInfo mirror, TopicPartition partition, long end) {
    this(mirror, partition, end, Long.MAX_VALUE);
  }

  /** Copies only the records with a timestamp before this time. */
  PartitionCopy(MirrorInfo mirror, TopicPartition partition, long end, long untilMillis) {
    this.untilMillis = untilMillis;
    this.mirror = mirror;
    this.partition = partition;
    this.end = end;
  }

  MirrorInfo mirror() {
    return mirror;
  }

  TopicPartition partition() {
    return partition;
  }

  /** The end offset that the target has acknowledged. */
  long end() {
    return end;
  }

  /**
   * Copies the offsets of the batches below a limit, and throws as {@link BatchCopier#copy} does.
   * One thread at a time appends.
   */
  void append(
      MirrorAdmin target,
      List<SourceBatch> batches,
      long limit,
      Origin origin,
      CopyCounter counter) {
    BatchCopier.Destination destination =
        (from, copies, appendMillis) -> {
          end =
              target.append(
                  mirror, partition.partition(), from, origin.dated(copies, appendMillis));
          copies.forEach(each -> counter.add(each.recordCount(), each.sizeBytes()));
        };
    new BatchCopier(destination, end).onlyBefore(untilMillis).copy(batches, limit);
  }

  void fail(KafkaException failure) {
    if (failure instanceof OffsetOutOfRangeException) {
      abandon();
    } else {
      stop("cannot read the source: " + MirrorException.reason(failure));
    }
  }

  void fail(FunesException failure) {
    if (MirrorTarget.isTemporary(failure)) {
      abandon();
    } else {
      stop("cannot copy from offset " + end + ": " + failure.getMessage());
    }
  }

  /** Ends this copy. The partition is checked again, and continues from the target's end offset. */
  void abandon() {
    ended = true;
  }

  /** Ends the copying of the partition in this process. */
  void stop(String reason) {
    error = reason;
    ended = true;
  }

  boolean isRunning() {
    return !ended;
  }

  @Nullable String error() {
    return error;
  }
}
