package dev.funes.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.log.PartitionLog.Fetch;
import dev.funes.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads many more segments than may be mapped. Each has one record. */
class SegmentBudgetsTest {
  private static final int SEGMENTS = 200;
  private static final int MAPPINGS = 16;
  private static final int INDEX_BYTES = 8 << 10;

  @TempDir Path directory;
  private PartitionLog log;
  private long mappingsBefore;
  private long indexBytesBefore;

  @BeforeEach
  void fill() throws IOException {
    mappingsBefore = SegmentBudgets.MAPPINGS.resize(MAPPINGS);
    indexBytesBefore = SegmentBudgets.INDEX_BYTES.resize(INDEX_BYTES);
    log =
        PartitionLog.create(
            directory.resolve("history-0.1"),
            new LogSettings(1 << 20, 1_000, LogSettings.UNLIMITED, LogSettings.UNLIMITED));
    for (int i = 0; i < SEGMENTS; i++) {
      log.append(Batches.of(i, "record " + i), 1, i * 1_000L);
    }
    assertThat(log.segments()).hasSize(SEGMENTS);
  }

  @AfterEach
  void restore() throws IOException {
    SegmentBudgets.MAPPINGS.resize(mappingsBefore);
    SegmentBudgets.INDEX_BYTES.resize(indexBytesBefore);
    log.close();
  }

  @Test
  void repeatedScansStayWithinTheCapsAndClosingReleasesEverything() throws IOException {
    for (int i = 0; i < 2 * SEGMENTS; i++) {
      assertReads(i % SEGMENTS);
      assertThat(mapped()).isBetween(1L, (long) MAPPINGS);
      assertThat(SegmentBudgets.INDEX_BYTES.weight()).isBetween(1L, INDEX_BYTES + 1_024L);
    }

    log.close();

    assertThat(SegmentBudgets.MAPPINGS.weight()).isZero();
    assertThat(SegmentBudgets.INDEX_BYTES.weight()).isZero();
  }

  @Test
  void activeSegmentGetsAppendsAfterItsEviction() throws IOException {
    assertReads(SEGMENTS - 1);
    IntStream.range(0, SEGMENTS - 1).forEach(this::assertReads);
    assertThat(log.view().segments().getLast().isMapped()).isFalse();

    log.append(Batches.of(0, "late"), 1, (SEGMENTS - 1) * 1_000L);

    assertThat(log.segments()).hasSize(SEGMENTS);
    assertReads(SEGMENTS);
  }

  @Test
  void readersThatEvictEachOthersSegmentsGetEveryRecord() throws Exception {
    List<Callable<Object>> scans =
        IntStream.range(0, 4)
            .mapToObj(reader -> Executors.callable(() -> scanFrom(reader * 50)))
            .toList();
    try (var threads = Executors.newFixedThreadPool(scans.size())) {
      for (Future<Object> scan : threads.invokeAll(scans)) {
        scan.get();
      }
    }

    assertThat(mapped()).isLessThanOrEqualTo(MAPPINGS + scans.size());
  }

  private void scanFrom(int first) {
    for (int read = 0; read < 3 * SEGMENTS; ) {
      try {
        assertReads((first + read) % SEGMENTS);
        read++;
      } catch (IllegalStateException unmapped) {
        UnmappedRead.recover(); // As every reader of fetched bytes does.
      }
    }
  }

  private void assertReads(int offset) {
    ByteBuffer bytes = ((Fetch.Batches) log.fetch(offset, 1)).bytes();
    RecordBatch copy = RecordBatch.at(ByteBuffer.allocate(bytes.remaining()).put(bytes).flip(), 0);
    assertThat(copy.baseOffset()).isEqualTo(offset);
    assertThat(copy.crcMatches()).isTrue();
  }

  private long mapped() {
    return log.view().segments().stream().filter(Segment::isMapped).count();
  }
}
