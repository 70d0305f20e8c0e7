package dev.funes.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.record.Compression;
import dev.funes.record.Marker;
import dev.funes.record.RecordBatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OffsetGapsTest {
  @Test
  void aSegmentFullOfMarkersKeepsFewSamplesAndStillCountsExactly(@TempDir Path directory)
      throws IOException {
    RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 1 << 20);
    builder.append(0, null, new byte[4_000], List.of());
    ByteBuffer batch = builder.build();
    try (PartitionLog log =
        PartitionLog.create(directory, new LogSettings(8 << 20, 1_000, -1, -1))) {
      for (int i = 0; i < 500; i++) {
        log.append(batch, 1, 0);
        log.append(Marker.of(7, (short) 0, true, 0), 1, 0);
      }

      OffsetGaps gaps = log.view().segments().getFirst().gaps();
      assertThat(LongStream.range(1, log.endOffset()).mapToObj(gaps::atOrBefore).distinct())
          .as("samples for 2 MB")
          .hasSize(8);
      for (long to = 0; to <= log.endOffset(); to++) {
        assertThat(log.recordsBetween(0, to)).hasValue((to + 1) / 2);
      }
    }
  }
}
