package dev.funes.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.funes.record.BatchValidator.Validation;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Corrupts a batch at every byte, and checks that it is never accepted. */
class BatchCorruptionTest {
  private static final BatchValidator VALIDATOR = new BatchValidator(1 << 20, 1 << 20);

  @ParameterizedTest
  @EnumSource
  void rejectsAFlippedByteWhereverTheChecksumOrTheLengthCoversIt(Compression compression) {
    byte[] intact = TestBatches.small(compression).array();
    assertThat(VALIDATOR.validate(ByteBuffer.wrap(intact))).isInstanceOf(Validation.Valid.class);

    for (int i = BatchLayout.LENGTH; i < intact.length; i++) {
      boolean leaderEpoch = i >= BatchLayout.LEADER_EPOCH && i < BatchLayout.MAGIC;
      if (leaderEpoch) {
        continue; // Nodes overwrite this field, so the checksum excludes it.
      }
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        byte[] corrupt = intact.clone();
        corrupt[i] ^= (byte) (1 << bit);

        assertThat(VALIDATOR.validate(ByteBuffer.wrap(corrupt)))
            .as("bit %d of byte %d", bit, i)
            .isInstanceOf(Validation.Invalid.class);
        assertThatExceptionOfType(InvalidBatchException.class)
            .as("bit %d of byte %d", bit, i)
            .isThrownBy(() -> read(ByteBuffer.wrap(corrupt)));
      }
    }
  }

  @Test
  void checksABatchInTwoPiecesWhereverItIsDivided() {
    byte[] bytes = TestBatches.small(Compression.NONE).array();

    for (int cut = RecordBatch.HEADER_BYTES; cut < bytes.length; cut++) {
      List<ByteBuffer> pieces =
          List.of(ByteBuffer.wrap(bytes, 0, cut), ByteBuffer.wrap(bytes, cut, bytes.length - cut));
      assertThat(RecordBatch.crcMatches(pieces)).as("divided at %d", cut).isTrue();
      for (int flipped : new int[] {cut - 1, cut}) {
        bytes[flipped] ^= 1;
        assertThat(RecordBatch.crcMatches(pieces)).as("byte %d at %d", flipped, cut).isFalse();
        bytes[flipped] ^= 1;
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void rejectsABatchTruncatedAnywhere(Compression compression) {
    byte[] intact = TestBatches.small(compression).array();

    for (int cut = 0; cut < intact.length; cut++) {
      ByteBuffer torn = ByteBuffer.wrap(intact, 0, cut);

      assertThat(VALIDATOR.validate(torn))
          .as("cut at %d", cut)
          .isInstanceOf(Validation.Invalid.class);
      assertThatExceptionOfType(InvalidBatchException.class)
          .as("cut at %d", cut)
          .isThrownBy(() -> RecordBatch.at(torn, 0));
    }
  }

  /**
   * Shortens the records and makes header and checksum agree with it: only the record walk can
   * notice.
   */
  @ParameterizedTest
  @EnumSource
  void rejectsTruncatedRecordsWithAValidChecksum(Compression compression) {
    byte[] intact = TestBatches.small(compression).array();

    for (int size = RecordBatch.HEADER_BYTES; size < intact.length; size++) {
      ByteBuffer shortened = ByteBuffer.wrap(Arrays.copyOf(intact, size));
      shortened.putInt(BatchLayout.LENGTH, size - 12);
      TestBatches.withCrc(shortened);

      assertThat(VALIDATOR.validate(shortened))
          .as("cut at %d of %d", size, intact.length)
          .isInstanceOf(Validation.Invalid.class);
    }
  }

  private static void read(ByteBuffer bytes) {
    RecordBatch batch = RecordBatch.at(bytes, 0);
    if (batch.sizeBytes() != bytes.remaining()) {
      throw new InvalidBatchException("batch.length", "not the whole buffer");
    }
    batch.records(1 << 20);
  }
}
