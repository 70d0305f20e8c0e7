package dev.funes.log;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.record.Compression;
import dev.funes.record.RecordBatch;
import dev.funes.record.RecordBatchBuilder;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class UnmappedBatchTest {
  @ParameterizedTest
  @EnumSource(Compression.class)
  @SuppressWarnings("MustBeClosedChecker") // The arena is closed in the middle of the read.
  void aBatchThatIsUnmappedWhileItIsDecodedIsNotReportedAsCorrupt(Compression compression) {
    RecordBatchBuilder builder = new RecordBatchBuilder(compression, 4 << 20);
    Random random = new Random(1);
    for (int i = 0; i < 1_000; i++) {
      byte[] key = new byte[500];
      random.nextBytes(key);
      builder.append(0, key, new byte[500], List.of());
    }
    ByteBuffer built = builder.build();
    Arena arena = Arena.ofShared();
    RecordBatch batch =
        RecordBatch.at(arena.allocate(built.remaining()).asByteBuffer().put(built), 0);

    assertThatThrownBy(() ->
            batch.forEachWhile(
                RecordBatch.UNCOMPRESSED_BYTES_MAX,
                record -> {
                  if (record.offset() == 0) {
                    arena.close();
                  }
                  return true;
                }))
        .isInstanceOf(IllegalStateException.class);
  }
}
