package dev.funes.kafka.share;

import dev.funes.proto.v1.Delivery;
import dev.funes.record.Compression;
import dev.funes.record.Header;
import dev.funes.record.RecordBatch;
import dev.funes.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * The leased records of one partition, as a ShareFetch response carries them. The batches are
 * rebuilt with exactly these records, so a client has nothing to skip.
 */
record AcquiredBatches(MemoryRecords records, List<AcquiredRecords> ranges) {
  /** More than a record or a header can grow from its Protobuf encoding. */
  private static final int GROWTH_BYTES_MAX = 32;

  static AcquiredBatches of(List<Delivery> deliveries, TimestampType timestamps) {
    List<Delivery> sorted = new ArrayList<>(deliveries);
    sorted.sort(Comparator.comparingLong(AcquiredBatches::offset));
    ByteBuffer buffer =
        ByteBuffer.allocate(sorted.stream().mapToInt(AcquiredBatches::bytesMax).sum());
    List<AcquiredRecords> ranges = new ArrayList<>();
    int start = 0;
    for (int end = 1; end <= sorted.size(); end++) {
      if (end == sorted.size() || !continues(sorted.get(end - 1), sorted.get(end), timestamps)) {
        List<Delivery> run = sorted.subList(start, end);
        write(buffer, run, timestamps);
        ranges.add(
            new AcquiredRecords()
                .setFirstOffset(offset(run.getFirst()))
                .setLastOffset(offset(run.getLast()))
                .setDeliveryCount(
                    (short) Math.min(run.getFirst().getDeliveryCount(), Short.MAX_VALUE)));
        start = end;
      }
    }
    return new AcquiredBatches(MemoryRecords.readableRecords(buffer.flip()), ranges);
  }

  /** A range has one delivery count, and a batch has one append time. */
  private static boolean continues(Delivery last, Delivery next, TimestampType timestamps) {
    return offset(next) == offset(last) + 1
        && next.getDeliveryCount() == last.getDeliveryCount()
        && (timestamps == TimestampType.CREATE_TIME
            || next.getRecord().getTimestampMillis() == last.getRecord().getTimestampMillis());
  }

  private static void write(ByteBuffer buffer, List<Delivery> run, TimestampType timestamps) {
    // Kafka's builder rejects timestamps before 1970.
    var builder = new RecordBatchBuilder(Compression.NONE, buffer.capacity());
    for (Delivery delivery : run) {
      var record = delivery.getRecord();
      builder.append(
          record.getTimestampMillis(),
          record.hasKey() ? record.getKey().toByteArray() : null,
          record.hasValue() ? record.getValue().toByteArray() : null,
          record.getHeadersList().stream()
              .map(header ->
                  new Header(
                      header.getName(), header.hasValue() ? header.getValue().toByteArray() : null))
              .toList());
    }
    ByteBuffer batch = builder.build();
    if (timestamps == TimestampType.LOG_APPEND_TIME) {
      batch =
          RecordBatch.at(batch, 0)
              .copyWithAppendTime(run.getFirst().getRecord().getTimestampMillis());
    }
    buffer
        .put(RecordBatch.at(batch, 0).stampedHeader(offset(run.getFirst()), /* leaderEpoch= */ -1))
        .put(batch.position(RecordBatch.HEADER_BYTES));
  }

  private static int bytesMax(Delivery delivery) {
    var record = delivery.getRecord();
    return DefaultRecordBatch.RECORD_BATCH_OVERHEAD
        + record.getSerializedSize()
        + GROWTH_BYTES_MAX * (1 + record.getHeadersCount());
  }

  private static long offset(Delivery delivery) {
    return delivery.getReceipt().getOffset();
  }
}
