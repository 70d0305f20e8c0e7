package dev.funes.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.client.ErrorCode;
import dev.funes.client.Rejections;
import dev.funes.record.BatchValidator;
import dev.funes.record.LogRecord;
import dev.funes.record.MirroredBatches;
import dev.funes.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches from Kafka's builders pass through the copier into a node's validator. */
class BatchCopierTest {
  private static final byte[] VALUE = new byte[500];

  private final List<RecordBatch> stored = new ArrayList<>();
  private final List<Long> times = new ArrayList<>();
  private BatchValidator validator =
      new BatchValidator(RecordBatch.BYTES_MAX, RecordBatch.BYTES_MAX);
  private int appends;

  @ParameterizedTest
  @EnumSource
  void batchesKeepTheirBytesAndShareAnAppend(CompressionType codec) {
    MemoryRecords first = batch(2, codec, 0, 5, 7);

    copier(0).copy(fetched(first, batch(2, codec, 2, 9)), Long.MAX_VALUE);

    assertThat(stored.getFirst().bytes()).isEqualTo(first.buffer());
    assertThat(times).containsExactly(7L, 9L);
    assertThat(appends).isOne();
  }

  @Test
  void abortedRecordsAndMarkersBecomeGapsWithTheirTimes() {
    PartitionData data =
        response(
                transactional(0),
                marker(1, 50, ControlRecordType.ABORT),
                transactional(2),
                marker(3, 60, ControlRecordType.COMMIT))
            .setAbortedTransactions(
                List.of(new AbortedTransaction().setProducerId(7).setFirstOffset(0)));

    copier(0).copy(FetchedBatches.of(data, true), Long.MAX_VALUE);

    assertThat(offsets()).containsExactly(2L);
    assertThat(stored).map(RecordBatch::nextOffset).containsExactly(2L, 3L, 4L);
    assertThat(times).containsExactly(50L, 50L, 60L);
  }

  @Test
  void aFunesSourceMustReportTheAgeOfItsRecords() {
    var data = response(batch(2, CompressionType.NONE, 0, 1));
    assertThatThrownBy(() -> FetchedBatches.of(data, /* agesByTimestamp= */ false))
        .hasMessageContaining("does not report the age");

    byte[] millis = ByteBuffer.allocate(Long.BYTES).putLong(42).array();
    data.unknownTaggedFields().add(new RawTaggedField(MirroredBatches.APPEND_TIME_TAG, millis));
    assertThat(FetchedBatches.of(data, /* agesByTimestamp= */ false))
        .map(SourceBatch::appendMillis)
        .containsExactly(42L);
  }

  @Test
  void aCompactedBatchEndsAtItsLastRecord() {
    var builder =
        MemoryRecords.builder(
            ByteBuffer.allocate(1000),
            Compression.gzip().build(),
            TimestampType.CREATE_TIME,
            1L << 32);
    builder.appendWithOffset((1L << 32) + 3, new SimpleRecord(1, VALUE));
    builder.overrideLastOffset((1L << 32) + 9);

    copier(0).copy(fetched(builder.build()), Long.MAX_VALUE);

    assertThat(offsets()).containsExactly((1L << 32) + 3);
    assertThat(stored.getLast().nextOffset()).isEqualTo((1L << 32) + 10);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aPartOfABatchIsRebuiltInItsCodec(int format) {
    copier(11).copy(fetched(batch(format, CompressionType.GZIP, 10, 1, 2, 3, 4)), 13);

    assertThat(offsets()).containsExactly(11L, 12L);
    assertThat(stored).map(each -> each.compression().lowerCaseName()).containsExactly("gzip");
  }

  @Test
  void aBatchThatExpandsBeyondTheLimitOfTheNodeIsSplit() {
    validator = new BatchValidator(1000, 1000, 2000);

    copier(0)
        .copy(
            fetched(
                batch(2, CompressionType.ZSTD, 0, 1),
                batch(2, CompressionType.ZSTD, 1, new long[20])),
            Long.MAX_VALUE);

    assertThat(offsets()).isEqualTo(LongStream.range(0, 21).boxed().toList());
  }

  @Test
  void aRecordAboveEveryLimitStopsTheCopyRightBeforeIt() {
    var batches =
        fetched(
            MemoryRecords.withRecords(
                Compression.zstd().build(),
                new SimpleRecord(VALUE),
                new SimpleRecord(new byte[RecordBatch.BYTES_MAX])));

    assertThatThrownBy(() -> copier(0).copy(batches, Long.MAX_VALUE))
        .hasMessageContainingAll("offset 1", "the limit is " + RecordBatch.BYTES_MAX);
    assertThat(offsets()).containsExactly(0L);
  }

  @Test
  void aBatchWithoutATimestampAgesWithItsNeighbors() {
    CompressionType none = CompressionType.NONE;

    assertThat(
            fetched(
                batch(2, none, 0, 3),
                batch(2, none, 1, -1),
                batch(2, none, 2, 8),
                batch(2, none, 3, -1)))
        .map(SourceBatch::appendMillis)
        .containsExactly(3L, 8L, 8L, 8L);
  }

  @Test
  void aCorruptBatchDoesNotGetANewChecksum() {
    MemoryRecords corrupt = batch(2, CompressionType.NONE, 1, 1);
    corrupt.buffer().put(100, (byte) 1);

    assertThat(fetched(batch(2, CompressionType.NONE, 0, 1), corrupt)).hasSize(1);
    assertThatThrownBy(() -> fetched(corrupt)).hasMessageContaining("corrupt");
  }

  private BatchCopier copier(long end) {
    return new BatchCopier(this::append, end);
  }

  private void append(long from, List<RecordBatch> batches, List<Long> appendMillis) {
    if (validator.validateMirrored(
            join(batches.stream().map(RecordBatch::bytes).toList()), batches.size())
        instanceof BatchValidator.Validation.Invalid invalid) {
      assertThat(invalid.limit()).as(invalid.message()).isPositive();
      throw Rejections.of(ErrorCode.valueOf(invalid.reason().name()), invalid.message());
    }
    for (RecordBatch batch : batches) {
      assertThat(batch.baseOffset())
          .isEqualTo(stored.isEmpty() ? from : stored.getLast().nextOffset());
      stored.add(batch);
    }
    times.addAll(appendMillis);
    appends++;
  }

  private List<Long> offsets() {
    return stored.stream()
        .flatMap(each -> each.records(1 << 20).stream())
        .map(LogRecord::offset)
        .toList();
  }

  private static MemoryRecords batch(
      int format, CompressionType codec, long offset, long... timestamps) {
    return MemoryRecords.withRecords(
        (byte) format,
        offset,
        Compression.of(codec).build(),
        LongStream.of(timestamps)
            .mapToObj(each -> new SimpleRecord(each, VALUE))
            .toArray(SimpleRecord[]::new));
  }

  private static MemoryRecords transactional(long offset) {
    return MemoryRecords.withTransactionalRecords(
        offset, Compression.NONE, 7, (short) 0, 0, 0, new SimpleRecord(1, VALUE));
  }

  private static MemoryRecords marker(long offset, long millis, ControlRecordType type) {
    return MemoryRecords.withEndTransactionMarker(
        offset, millis, 0, 7, (short) 0, new EndTransactionMarker(type, 0));
  }

  private static List<SourceBatch> fetched(MemoryRecords... batches) {
    return FetchedBatches.of(response(batches), /* agesByTimestamp= */ true);
  }

  private static PartitionData response(MemoryRecords... batches) {
    return new PartitionData()
        .setRecords(
            MemoryRecords.readableRecords(
                join(Stream.of(batches).map(MemoryRecords::buffer).toList())));
  }

  private static ByteBuffer join(List<ByteBuffer> parts) {
    ByteBuffer all = ByteBuffer.allocate(parts.stream().mapToInt(ByteBuffer::remaining).sum());
    parts.forEach(all::put);
    return all.flip();
  }
}
