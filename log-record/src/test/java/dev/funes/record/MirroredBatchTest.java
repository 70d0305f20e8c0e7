package dev.funes.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.record.BatchValidator.Validation;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MirroredBatchTest {
  private final BatchValidator validator = new BatchValidator(1000, 4000);

  @ParameterizedTest
  @EnumSource
  void onlyAMirrorAcceptsGaps(Compression codec) {
    ByteBuffer batch = sparse(codec);

    assertThat(RecordBatch.at(batch, 0).records(4000))
        .containsExactly(record(3), record(4), record(900));
    for (ByteBuffer each : List.of(batch, Filler.of(0, Filler.MIRRORED_OFFSETS_MAX, -1))) {
      assertThat(validator.validateMirrored(each)).isInstanceOf(Validation.Valid.class);
      assertThat(validator.validate(each)).isInstanceOf(Validation.Invalid.class);
    }
  }

  @Test
  void anInconsistentHeaderIsRejected() {
    assertRejected(
        sparse(Compression.NONE).putInt(BatchLayout.LAST_OFFSET_DELTA, 899), "record.offsetDelta");
    assertRejected(
        sparse(Compression.NONE).putInt(BatchLayout.LAST_OFFSET_DELTA, 901), "record.offsetDelta");
    assertRejected(
        sparse(Compression.NONE).putInt(BatchLayout.RECORD_COUNT, 0), "batch.recordCount");
    assertRejected(
        sparse(Compression.NONE).putInt(BatchLayout.RECORD_COUNT, -1), "batch.recordCount");
    assertRejected(
        sparse(Compression.NONE).putLong(BatchLayout.PRODUCER_ID, 7), "batch.producerId");
    assertRejected(Filler.of(0, Filler.MIRRORED_OFFSETS_MAX + 1L, -1), "batch.lastOffsetDelta");
    assertRejected(
        Filler.of(0, 1, -1).putInt(BatchLayout.LAST_OFFSET_DELTA, -1), "batch.lastOffsetDelta");
  }

  @Test
  void consecutiveBatchesShareTheLimitsOfOne() {
    ByteBuffer two = twice(sparse(Compression.ZSTD));

    assertThat(validator.validateMirrored(two, 2)).isInstanceOf(Validation.Valid.class);
    assertThat(
            List.of(
                validator.validateMirrored(two, 1),
                validator.validateMirrored(two, 3),
                validator.validateMirrored(two, 4),
                new BatchValidator(1000, 4000, 1000).validateMirrored(two, 2),
                validator.validateMirrored(
                    twice(Filler.of(0, Filler.MIRRORED_OFFSETS_MAX, -1)), 2)))
        .map(each -> ((Validation.Invalid) each).field())
        .containsExactly(
            "batch.length",
            "batch.length",
            "batch.length",
            "batch.records",
            "batch.lastOffsetDelta");
  }

  private static ByteBuffer twice(ByteBuffer batch) {
    return ByteBuffer.allocate(2 * batch.remaining()).put(batch.duplicate()).put(batch).flip();
  }

  private void assertRejected(ByteBuffer batch, String field) {
    batch.putInt(BatchLayout.CRC, RecordBatch.computeCrc(batch));
    assertThat(validator.validateMirrored(batch))
        .isInstanceOfSatisfying(
            Validation.Invalid.class, invalid -> assertThat(invalid.field()).isEqualTo(field));
  }

  private static ByteBuffer sparse(Compression codec) {
    var builder = new RecordBatchBuilder(codec, 4000);
    List.of(3, 4, 900).forEach(offset -> builder.appendAt(offset, record(offset)));
    return builder.build();
  }

  private static LogRecord record(long offset) {
    return new LogRecord(offset, 1000 - offset, null, new byte[200], List.of());
  }
}
