package dev.funes.http.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class SpanCollectorTest {
  private static final OffsetSpan SPAN = new OffsetSpan(0, 10, 20);

  @Test
  void aFullWindowKeepsTheRecordsThatComeFirst() {
    assertThat(fill(false, 3, 1).covered()).isEqualTo(new OffsetSpan(0, 10, 13));
    assertThat(fill(true, 3, 1).covered()).isEqualTo(new OffsetSpan(0, 17, 20));
    assertThat(fill(true, 3, 1).records()).map(RecordJson::offset).containsExactly(17L, 18L, 19L);
    assertThat(fill(true, 100, 1).covered()).isEqualTo(SPAN);
  }

  @Test
  void aWindowKeepsOneRecordHoweverLargeItIs() {
    assertThat(fill(false, 100, 5 << 20).covered()).isEqualTo(new OffsetSpan(0, 10, 11));
    assertThat(fill(true, 100, 5 << 20).covered()).isEqualTo(new OffsetSpan(0, 19, 20));
  }

  private static SpanCollector fill(boolean newestFirst, int recordsMax, int recordBytes) {
    SpanCollector window = new SpanCollector(SPAN, newestFirst, recordsMax);
    for (long offset = SPAN.low(); !window.isComplete(); offset++) {
      window.add(new RecordJson(offset, 0, recordBytes, Map.of()));
      window.reached(offset + 1);
    }
    return window;
  }
}
