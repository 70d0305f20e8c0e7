package dev.funes.server.grpc.transport;

import com.google.protobuf.ByteString;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.PlainRecords;
import dev.funes.broker.quota.BrokerLimits;
import dev.funes.proto.v1.Header;
import dev.funes.proto.v1.Record;
import dev.funes.proto.v1.RecordList;
import dev.funes.record.Compression;
import dev.funes.record.LogRecord;
import dev.funes.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts {@code Record} messages, for clients that do not build record batches themselves. */
public final class RecordMessages {
  private final BrokerLimits limits;
  private final InstantSource clock;

  public RecordMessages(BrokerLimits limits, InstantSource clock) {
    this.limits = limits;
    this.clock = clock;
  }

  /** One batch without compression and without a producer id. Throws {@link BrokerException}. */
  ByteBuffer toBatch(RecordList list) {
    if (list.getRecordsCount() == 0) {
      throw new BrokerException(
          BrokerErrors.invalid("records", "records must have at least one record"));
    }
    RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, limits.batchBytesMax());
    for (int i = 0; i < list.getRecordsCount(); i++) {
      Record plain = list.getRecords(i);
      check("records[" + i + "]", plain);
      long timestamp =
          plain.getTimestampMillis() == 0 ? clock.millis() : plain.getTimestampMillis();
      boolean taken = builder.append(timestamp, key(plain), value(plain), headers(plain));
      if (!taken) {
        throw new BrokerException(batchTooLarge());
      }
    }
    return builder.build();
  }

  static RecordList encode(List<LogRecord> records) {
    RecordList.Builder list = RecordList.newBuilder();
    records.forEach(each -> list.addRecords(PlainRecords.of(each)));
    return list.build();
  }

  static List<LogRecord> decode(RecordList list) {
    return list.getRecordsList().stream()
        .map(each ->
            new LogRecord(
                each.getOffset(), each.getTimestampMillis(), key(each), value(each), headers(each)))
        .toList();
  }

  private static byte @Nullable [] key(Record plain) {
    return plain.hasKey() ? plain.getKey().toByteArray() : null;
  }

  private static byte @Nullable [] value(Record plain) {
    return plain.hasValue() ? plain.getValue().toByteArray() : null;
  }

  private static List<dev.funes.record.Header> headers(Record plain) {
    List<dev.funes.record.Header> headers = new ArrayList<>(plain.getHeadersCount());
    for (Header header : plain.getHeadersList()) {
      headers.add(
          new dev.funes.record.Header(
              header.getName(), header.hasValue() ? header.getValue().toByteArray() : null));
    }
    return headers;
  }

  private void check(String field, Record plain) {
    if (plain.getTimestampMillis() < 0) {
      throw new BrokerException(
          BrokerErrors.invalid(
              field + ".timestamp_millis",
              field + ".timestamp_millis must be 0 or more, was " + plain.getTimestampMillis()));
    }
    long bytes = size(plain.getKey()) + size(plain.getValue());
    for (Header header : plain.getHeadersList()) {
      if (header.getName().isEmpty()) {
        throw new BrokerException(
            BrokerErrors.invalid(
                field + ".headers", field + ".headers has a header without a name"));
      }
      bytes += header.getSerializedSize();
    }
    if (bytes > limits.recordBytesMax()) {
      throw new BrokerException(
          BrokerErrors.overLimit(
              ErrorCode.RECORD_TOO_LARGE,
              field,
              "%s has %d bytes, more than the limit of %d for a record"
                  .formatted(field, bytes, limits.recordBytesMax()),
              limits.recordBytesMax()));
    }
  }

  /** Returns the error for a batch of this size, or null if the node's limit allows it. */
  public @Nullable BrokerError sizeError(int batchBytes) {
    return batchBytes <= limits.batchBytesMax()
        ? null
        : BrokerErrors.overLimit(
            ErrorCode.BATCH_TOO_LARGE,
            "batch.length",
            "the batch has %d bytes; the limit is %d".formatted(batchBytes, limits.batchBytesMax()),
            limits.batchBytesMax());
  }

  private BrokerError batchTooLarge() {
    return BrokerErrors.overLimit(
        ErrorCode.BATCH_TOO_LARGE,
        "records",
        "records exceed the batch size limit of " + limits.batchBytesMax() + " bytes",
        limits.batchBytesMax());
  }

  private static long size(ByteString bytes) {
    return bytes.size();
  }
}
