package dev.funes.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.record.BatchValidator.Validation;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests random and partly valid batches. Each must be rejected cleanly or decode consistently. */
class BatchFuzzTest {
  private static final int ROUNDS = 20_000;
  private static final int RECORD_BYTES_MAX = 4096;
  private static final BatchValidator VALIDATOR = new BatchValidator(RECORD_BYTES_MAX, 1 << 16);

  @Test
  void rejectsGarbage() {
    Random random = Seed.random("rejectsGarbage");
    for (int round = 0; round < ROUNDS; round++) {
      byte[] garbage = new byte[random.nextInt(300)];
      random.nextBytes(garbage);
      if (garbage.length >= RecordBatch.HEADER_BYTES && random.nextBoolean()) {
        ByteBuffer.wrap(garbage)
            .putInt(BatchLayout.LENGTH, garbage.length - 12)
            .put(BatchLayout.MAGIC, (byte) 2);
      }

      check(ByteBuffer.wrap(garbage));
    }
  }

  /** With a valid checksum, the corruption reaches the codecs and the record parser. */
  @Test
  void rejectsOrDecodesCorruptRecordsWithAValidChecksum() {
    Random random = Seed.random("rejectsOrDecodesCorruptRecordsWithAValidChecksum");
    int rejected = 0;
    for (int round = 0; round < ROUNDS; round++) {
      Compression compression = Compression.ofId(random.nextInt(5));
      byte[] bytes = TestBatches.small(compression).array();
      int corruptions = 1 + random.nextInt(4);
      for (int i = 0; i < corruptions; i++) {
        int at = random.nextInt(BatchLayout.ATTRIBUTES, bytes.length);
        bytes[at] =
            (byte) (random.nextBoolean() ? random.nextInt() : bytes[at] ^ (1 << random.nextInt(8)));
      }
      if (random.nextInt(4) == 0) {
        bytes = Arrays.copyOf(bytes, random.nextInt(RecordBatch.HEADER_BYTES, bytes.length + 20));
      }
      ByteBuffer batch = ByteBuffer.wrap(bytes).putInt(BatchLayout.LENGTH, bytes.length - 12);

      rejected += check(TestBatches.withCrc(batch)) ? 0 : 1;
    }
    assertThat(rejected).isGreaterThan(ROUNDS / 2);
  }

  @Test
  void rejectsGarbageInPlaceOfTheRecords() {
    Random random = Seed.random("rejectsGarbageInPlaceOfTheRecords");
    for (int round = 0; round < ROUNDS; round++) {
      byte[] payload = new byte[random.nextInt(200)];
      random.nextBytes(payload);

      check(
          TestBatches.around(Compression.ofId(random.nextInt(5)), 1 + random.nextInt(9), payload));
    }
  }

  /** Checks that a valid batch decodes fully, and that others throw only InvalidBatchException. */
  private static boolean check(ByteBuffer bytes) {
    boolean valid = VALIDATOR.validate(bytes) instanceof Validation.Valid;
    try {
      for (RecordBatch batch : RecordBatch.split(bytes)) {
        List<LogRecord> records = batch.records(RecordBatch.UNCOMPRESSED_BYTES_MAX);
        if (valid) {
          assertThat(records).hasSize(batch.recordCount());
          assertThat(records.getLast().offset()).isEqualTo(batch.lastOffset());
        }
      }
    } catch (InvalidBatchException e) {
      assertThat(valid).as(e.getMessage()).isFalse();
      assertThat(e.field()).isNotEmpty();
    }
    return valid;
  }
}
