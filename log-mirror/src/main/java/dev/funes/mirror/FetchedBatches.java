package dev.funes.mirror;

import dev.funes.record.MirroredBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.requests.FetchResponse;

/** Finds the committed batches in one partition of a Fetch response, and their ages. */
final class FetchedBatches {
  private FetchedBatches() {}

  /**
   * Returns the complete batches, up to the first corrupt one.
   *
   * @param agesByTimestamp true if the source counts ages from the timestamps of records, as Kafka
   *     does
   * @throws KafkaException if the first batch is corrupt, or another source reports no age for its
   *     records
   */
  static List<SourceBatch> of(PartitionData data, boolean agesByTimestamp) {
    MemoryRecords records = (MemoryRecords) FetchResponse.recordsOrFail(data);
    Aborts aborts = new Aborts(Objects.requireNonNullElse(data.abortedTransactions(), List.of()));
    ByteBuffer bytes = records.buffer().slice();
    long reported = reportedMillis(data);
    List<SourceBatch> batches = new ArrayList<>();
    int position = 0;
    try {
      for (MutableRecordBatch batch : records.batches()) {
        batch.ensureValid();
        boolean hasRecords = !aborts.hides(batch) && !Objects.equals(batch.countOrNull(), 0);
        batches.add(
            new SourceBatch(
                bytes.slice(position, batch.sizeInBytes()),
                batch.nextOffset(),
                hasRecords,
                agesByTimestamp ? batch.maxTimestamp() : reported));
        position += batch.sizeInBytes();
      }
    } catch (KafkaException e) {
      if (batches.isEmpty()) {
        throw e;
      }
    }
    if (!agesByTimestamp && reported < 0 && batches.stream().anyMatch(SourceBatch::hasRecords)) {
      throw new KafkaException(
          "it runs a version of Funes that does not report the age of its records; upgrade it");
    }
    inheritTimes(batches.reversed());
    inheritTimes(batches);
    return batches;
  }

  private static long reportedMillis(PartitionData data) {
    return data.unknownTaggedFields().stream()
        .filter(
            field -> field.tag() == MirroredBatches.APPEND_TIME_TAG && field.size() == Long.BYTES)
        .mapToLong(field -> ByteBuffer.wrap(field.data()).getLong())
        .findAny()
        .orElse(MirroredBatches.UNKNOWN_TIME);
  }

  /** Kafka deletes a batch without a usable timestamp together with its neighbors. */
  private static void inheritTimes(List<SourceBatch> batches) {
    for (int i = 1; i < batches.size(); i++) {
      SourceBatch batch = batches.get(i);
      if (batch.appendMillis() < 0) {
        batches.set(
            i,
            new SourceBatch(
                batch.bytes(),
                batch.nextOffset(),
                batch.hasRecords(),
                batches.get(i - 1).appendMillis()));
      }
    }
  }

  /** Follows the aborted transactions through the batches, which must come in order. */
  private static final class Aborts {
    private final Queue<AbortedTransaction> ahead =
        new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
    private final Set<Long> producers = new HashSet<>();

    Aborts(List<AbortedTransaction> aborted) {
      ahead.addAll(aborted);
    }

    boolean hides(MutableRecordBatch batch) {
      while (!ahead.isEmpty() && ahead.element().firstOffset() <= batch.lastOffset()) {
        producers.add(ahead.remove().producerId());
      }
      if (!batch.isControlBatch()) {
        return batch.isTransactional() && producers.contains(batch.producerId());
      }
      for (var marker : batch) {
        if (ControlRecordType.parse(marker.key()) == ControlRecordType.ABORT) {
          producers.remove(batch.producerId());
        }
      }
      return true;
    }
  }
}
