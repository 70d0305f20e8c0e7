package dev.funes.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.filter.Filter;
import dev.funes.record.LogRecord;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RecordChunkTest {

  private static final long LIMIT = RecordChunk.SCAN_NANOS_MAX;

  private final AtomicLong nanos = new AtomicLong(5);
  private final RecordChunk piece =
      new RecordChunk(
          new RecordChunk.Selection(
              "t", 0, 10, 1_000, new RecordSelection(Filter.compile("offset == 999"), null, null)),
          1 << 20,
          nanos::get);

  @Test
  void scansUntilItsTimeLimit() {
    assertThat(piece.test(record(10))).isTrue();
    nanos.addAndGet(LIMIT);
    assertThat(piece.test(record(11))).isTrue();
    nanos.addAndGet(1);

    assertThat(piece.test(record(12))).isFalse();
    assertThat(piece.nextOffset()).isEqualTo(13);
  }

  /**
   * Otherwise each chunk would have one record, and would decode the batch from its start again.
   */
  @Test
  void scansForAsLongAsItTookToReachTheFirstRecord() {
    for (int offset = 0; offset < 10; offset++) {
      nanos.addAndGet(LIMIT);
      assertThat(piece.test(record(offset))).isTrue();
    }
    assertThat(piece.test(record(10))).isTrue();
    nanos.addAndGet(10 * LIMIT);
    assertThat(piece.test(record(11))).isTrue();
    nanos.addAndGet(1);

    assertThat(piece.test(record(12))).isFalse();
  }

  private static LogRecord record(long offset) {
    return new LogRecord(offset, -1, null, new byte[] {1}, List.of());
  }
}
