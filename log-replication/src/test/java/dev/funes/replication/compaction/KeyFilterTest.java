package dev.funes.replication.compaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyFilterTest {
  private static final int KEYS = 10_000;

  @Test
  void aShrunkFilterHasAllItsKeysAndFewOthers() {
    KeyFilter filter = new KeyFilter(1_000_000);
    keys(0).forEach(filter::add);

    filter.shrink();

    assertThat(filter.sizeBytes()).isLessThan(6 * KEYS);
    assertThat(keys(0)).allMatch(filter::mayContain);
    assertThat(keys(KEYS).filter(filter::mayContain)).hasSizeLessThan(KEYS / 100);
  }

  private static Stream<byte[]> keys(int first) {
    return IntStream.range(first, first + KEYS).mapToObj(i -> ("key-" + i).getBytes(UTF_8));
  }
}
