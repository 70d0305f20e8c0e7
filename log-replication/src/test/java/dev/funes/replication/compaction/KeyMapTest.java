package dev.funes.replication.compaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.funes.replication.CompactionLimits;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

class KeyMapTest {
  private static final long FROM = 1L << 40;

  @Test
  void aFullMapStillTakesKnownKeysAndEndsAtTheFirstNewOne() {
    KeyMap map = new KeyMap(FROM, Long.MAX_VALUE, 1_024);
    for (int i = 0; i < 35; i++) {
      assertThat(map.add(FROM + i, key(i))).isTrue();
    }

    assertThat(map.add(FROM + 35, key(0))).isTrue();
    assertThat(map.add(FROM + 40, key(35))).isFalse();

    assertThat(map.toOffset()).isEqualTo(FROM + 40);
    assertThat(map.contains(key(34))).isTrue();
    assertThat(map.contains(key(35))).isFalse();
    assertThat(map.isLatest(FROM, key(0))).isFalse();
    assertThat(map.latestBetween(FROM, FROM + 40)).isEqualTo(35);
  }

  @Test
  void theRangeExtendsBeyondTheBits() {
    KeyMap map = new KeyMap(FROM, Long.MAX_VALUE, 1_024);

    assertThat(map.add(FROM + 1_023, key(0))).isTrue();
    assertThat(map.add(FROM + 1_024, key(0))).isTrue();
    assertThat(map.add(FROM + 1_025, null)).isTrue();
    assertThat(map.add(FROM + Integer.MAX_VALUE - 1, key(0))).isTrue();
    assertThat(map.add(FROM + Integer.MAX_VALUE, key(0))).isFalse();

    assertThat(map.countableOffset()).isEqualTo(FROM + 1_024);
    assertThat(map.isLatest(FROM + 1_023, key(0))).isFalse();
    assertThat(map.isLatest(FROM + 1_024, key(0))).isFalse();
    assertThat(map.isLatest(FROM + 1_025, null)).isTrue();
    assertThat(map.isLatest(FROM + Integer.MAX_VALUE - 1, key(0))).isTrue();
  }

  @Test
  void aShortRangeHoldsAKeyForEachOffset() {
    for (int offsets = 1; offsets < 50; offsets++) {
      KeyMap map = new KeyMap(FROM, FROM + offsets, 1 << 20);
      for (int i = 0; i < offsets; i++) {
        assertThat(map.add(FROM + i, key(i))).isTrue();
      }
    }
  }

  @Test
  void memoryDependsOnTheLimitAndNotOnTheRange() {
    allocatedBy(1); // loads the classes
    int limit = CompactionLimits.DEFAULTS.keyMapBytes();

    assertThat(allocatedBy(Long.MAX_VALUE)).isBetween(limit - 4_096L, limit + 4_096L);
    assertThat(allocatedBy(100)).isLessThan(8_192);
  }

  private static long allocatedBy(long offsets) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    KeyMap map = new KeyMap(0, offsets, CompactionLimits.DEFAULTS.keyMapBytes());
    long bytes = threads.getCurrentThreadAllocatedBytes() - before;
    assertThat(map.hasKeys()).isFalse();
    return bytes;
  }

  private static byte[] key(int number) {
    return ("key-" + number).getBytes(UTF_8);
  }
}
