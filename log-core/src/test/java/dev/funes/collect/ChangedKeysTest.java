package dev.funes.collect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChangedKeysTest {
  private record Version(
      Map<Long, String> model, SortedTree<Long, String> sorted, HashedTree<Long, String> hashed) {}

  private record CountedKey(int value, AtomicInteger comparisons)
      implements Comparable<CountedKey> {
    @Override
    public int compareTo(CountedKey other) {
      comparisons.incrementAndGet();
      return Integer.compare(value, other.value);
    }
  }

  @Test
  void theChangedKeysOfAnyTwoVersionsEqualAFullComparison() {
    Random random = new Random(1);
    List<Version> versions =
        new ArrayList<>(List.of(new Version(Map.of(), new SortedTree<>(), new HashedTree<>())));
    for (int step = 0; step < 2_000; step++) {
      Version last = versions.getLast();
      long key =
          random.nextLong(4) << 32
              | random.nextLong(4) << 8
              | random.nextLong(8); // Hashes collide.
      String value = random.nextInt(3) == 0 ? null : "v" + step;
      Map<Long, String> model = new TreeMap<>(last.model);
      model.compute(key, (_, _) -> value);
      Version next = new Version(model, last.sorted.with(key, value), last.hashed.with(key, value));
      versions.add(next);
      Version old = versions.get(Math.max(0, step + 1 - random.nextInt(40)));
      List<Long> expected =
          Stream.concat(model.keySet().stream(), old.model.keySet().stream())
              .filter(each -> !Objects.equals(model.get(each), old.model.get(each)))
              .distinct()
              .sorted()
              .toList();

      assertThat(next.sorted.changedKeys(old.sorted)).isEqualTo(expected);
      assertThat(old.sorted.changedKeys(SortedTree.copyOf(model))).isEqualTo(expected);
      assertThat(next.hashed.changedKeys(old.hashed).stream().sorted().toList())
          .isEqualTo(expected);
      assertThat(next.hashed).isEqualTo(model);
      assertThat(model).isEqualTo(next.hashed).isEqualTo(next.sorted);
    }
  }

  @Test
  void oneChangeIsFoundWithFewComparisons() {
    AtomicInteger comparisons = new AtomicInteger();
    SortedTree<CountedKey, String> tree = new SortedTree<>();
    Random random = new Random(1);
    for (int step = 0; step < 20_000; step++) {
      CountedKey key = new CountedKey(random.nextInt(20_000), comparisons);
      var changed = tree.with(key, tree.containsKey(key) ? null : "value");
      comparisons.set(0);
      assertThat(changed.changedKeys(tree)).isEqualTo(List.of(key));
      assertThat(comparisons.get()).isLessThan(60);
      tree = changed;
    }
  }
}
