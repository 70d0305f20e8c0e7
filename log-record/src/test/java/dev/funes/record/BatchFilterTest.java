package dev.funes.record;

import static dev.funes.record.RecordBatch.UNCOMPRESSED_BYTES_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BatchFilterTest {
  private static final long BASE = 5_000_000_000L;

  private final BatchFilter filter = new BatchFilter();

  @ParameterizedTest
  @EnumSource(Compression.class)
  void theRemainingRecordsAndTheirBatchKeepTheirFields(Compression compression) {
    Random random = Seed.random("theRemainingRecordsAndTheirBatchKeepTheirFields");
    for (int run = 0; run < 30; run++) {
      RecordBatch batch = stored(TestBatches.build(compression, TestBatches.randomRecords(random)));
      // The second round filters a batch that already has gaps.
      for (int round = 0; round < 2 && batch.recordCount() > 1; round++) {
        List<LogRecord> kept = new ArrayList<>(records(batch));
        int count = 1 + random.nextInt(kept.size() - 1);
        while (kept.size() > count) {
          kept.remove(random.nextInt(kept.size()));
        }
        List<Long> offsets = kept.stream().map(LogRecord::offset).toList();

        RecordBatch rebuilt =
            only(filter.retain(batch, (offset, key, tombstone) -> offsets.contains(offset)));

        assertThat(records(rebuilt)).isEqualTo(kept);
        assertThat(rebuilt.baseOffset()).isEqualTo(BASE);
        assertThat(rebuilt.lastOffset()).isEqualTo(offsets.getLast());
        assertThat(rebuilt.leaderEpoch()).isEqualTo(7);
        assertThat(rebuilt.compression()).isEqualTo(batch.compression());
        assertThat(rebuilt.maxTimestamp())
            .isEqualTo(kept.stream().mapToLong(LogRecord::timestampMillis).max().orElseThrow());
        batch = rebuilt;
      }
    }
  }

  @Test
  void theTestSeesKeysAndTellsTombstonesFromEmptyValues() {
    RecordBatch batch =
        stored(
            TestBatches.build(
                Compression.NONE,
                List.of(
                    new LogRecord(0, 1, new byte[] {1}, null, List.of()),
                    new LogRecord(1, 1, null, new byte[0], List.of()))));
    List<String> seen = new ArrayList<>();

    boolean all =
        BatchFilter.allMatch(
            batch,
            (offset, key, tombstone) ->
                seen.add((offset - BASE) + " " + Arrays.toString(key) + " " + tombstone));

    assertThat(all).isTrue();
    assertThat(seen).containsExactly("0 [1] true", "1 null false");
    assertThat(BatchFilter.allMatch(batch, (offset, key, tombstone) -> tombstone)).isFalse();
  }

  @Test
  void aBatchThatLosesNothingKeepsItsCompressedBytesButLeavesItsTransaction() {
    ByteBuffer plain = TestBatches.small(Compression.NONE);
    byte[] records = TestBatches.bytesOf(RecordBatch.at(plain, 0).payload());
    // With a checksum in the frame, which recompression would not write.
    byte[] frame;
    try (var zstd = new ZstdCompressCtx()) {
      frame = zstd.setChecksum(true).compress(records);
    }
    RecordBatch source = RecordBatch.at(TestBatches.around(Compression.ZSTD, 5, frame), 0);
    RecordBatch batch = stored(source.withTransaction(9, (short) 1, 4));

    RecordBatch kept = only(filter.retain(batch, (offset, key, tombstone) -> true));

    assertThat(kept.bytes()).isEqualTo(stored(source.withProducer(9, (short) 1, 4)).bytes());
    assertThat(only(filter.retain(batch, (offset, key, tombstone) -> offset == BASE)))
        .matches(rebuilt -> !rebuilt.isTransactional() && rebuilt.producerId() == 9);
    assertThat(filter.retain(batch, (offset, key, tombstone) -> false)).isEmpty();
  }

  @Test
  void theAppendTimeStaysTheTimestampOfEveryRecord() {
    RecordBatch batch =
        stored(RecordBatch.at(TestBatches.small(Compression.LZ4), 0).copyWithAppendTime(42));

    RecordBatch rebuilt = only(filter.retain(batch, (offset, key, tombstone) -> offset % 2 == 1));

    assertThat(rebuilt.hasAppendTime()).isTrue();
    assertThat(records(rebuilt)).extracting(LogRecord::timestampMillis).containsExactly(42L, 42L);
  }

  @Test
  void aBatchThatRecompressionWouldEnlargeIsSplit() {
    // The values repeat at a distance that only a large zstd window finds.
    Random random = new Random(1);
    byte[][] values = new byte[5][500_000];
    Arrays.stream(values).forEach(random::nextBytes);
    RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 8 << 20);
    for (int i = 0; i < 10; i++) {
      builder.append(i, new byte[] {(byte) i}, values[i % 5], List.of());
    }
    byte[] payload = TestBatches.bytesOf(RecordBatch.at(builder.build(), 0).payload());
    RecordBatch batch =
        stored(TestBatches.around(Compression.ZSTD, 10, Zstd.compress(payload, 12)));

    List<RecordBatch> parts = filter.retain(batch, (offset, key, tombstone) -> offset != BASE + 5);

    assertThat(parts).hasSizeGreaterThan(1);
    long next = BASE;
    List<LogRecord> found = new ArrayList<>();
    for (RecordBatch part : parts) {
      assertThat(part.baseOffset()).isEqualTo(next);
      assertThat(part.sizeBytes()).isLessThanOrEqualTo(batch.sizeBytes());
      found.addAll(records(part));
      next = part.nextOffset();
    }
    List<LogRecord> expected = new ArrayList<>(records(batch));
    expected.remove(5);
    assertThat(found.equals(expected)).as("the same records").isTrue();
  }

  @Test
  void aCorruptBatchIsRejected() {
    ByteBuffer bytes = TestBatches.small(Compression.NONE);
    bytes.put(bytes.limit() - 1, (byte) 1);

    assertThatThrownBy(
            () -> filter.retain(RecordBatch.at(bytes, 0), (offset, key, tombstone) -> true))
        .isInstanceOf(InvalidBatchException.class)
        .hasMessageContaining("checksum");
  }

  private static RecordBatch stored(ByteBuffer batch) {
    batch.putLong(BatchLayout.BASE_OFFSET, BASE).putInt(BatchLayout.LEADER_EPOCH, 7);
    return RecordBatch.at(batch, 0);
  }

  private static RecordBatch only(List<RecordBatch> batches) {
    assertThat(batches).hasSize(1);
    return batches.getFirst();
  }

  private static List<LogRecord> records(RecordBatch batch) {
    return batch.records(UNCOMPRESSED_BYTES_MAX);
  }
}
