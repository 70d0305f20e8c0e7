package dev.funes.collect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LruCacheTest {
  private final LruCache<Integer, String> cache = new LruCache<>(4, String::length);

  @Test
  void theLeastRecentlyUsedValueGoesFirst() {
    cache.put(1, "aa");
    cache.put(2, "bb");
    assertThat(cache.get(1)).isEqualTo("aa");

    cache.put(3, "c");

    assertThat(Stream.of(1, 2, 3).map(cache::get)).containsExactly("aa", null, "c");
  }

  @Test
  void replacedAndRemovedValuesNoLongerCount() {
    cache.put(1, "aaa");
    cache.put(1, "a");
    cache.put(2, "bb");
    cache.removeIf(key -> key == 2);

    assertThat(cache.weight()).isEqualTo(1);
  }

  @Test
  void anOversizedValueStaysAlone() {
    cache.put(1, "a");
    cache.put(2, "bbbbb");

    assertThat(Stream.of(1, 2).map(cache::get)).containsExactly(null, "bbbbb");
  }
}
