package dev.funes.collect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SortedTreeTest {
  @Test
  void itBehavesLikeATreeMapAndOldVersionsNeverChange() {
    Random random = new Random(1);
    NavigableMap<Integer, Integer> model = new TreeMap<>();
    SortedTree<Integer, Integer> tree = new SortedTree<>();
    for (int step = 0; step < 3_000; step++) {
      SortedTree<Integer, Integer> old = tree;
      List<Integer> oldValues = List.copyOf(model.values());
      int key = random.nextInt(200);
      if (random.nextInt(3) == 0) {
        model.remove(key);
        tree = tree.without(key);
      } else {
        model.put(key, step);
        tree = tree.with(key, step);
      }
      assertThat(tree.get(key)).isEqualTo(model.get(key));
      assertThat(tree.from(key, each -> each < key + 20))
          .isEqualTo(List.copyOf(model.subMap(key, key + 20).values()));
      assertThat(tree.countBelow(key)).isEqualTo(model.headMap(key).size());
      assertThat(tree.from(key).toList()).isEqualTo(List.copyOf(model.tailMap(key).values()));
      assertThat(old.from(0, _ -> true)).isEqualTo(oldValues);
      assertThat(tree.height()).isLessThanOrEqualTo(10);
    }
  }

  @Test
  void sortedInsertsAndDeletesKeepItBalanced() {
    SortedTree<Integer, Integer> tree = new SortedTree<>();
    for (int key = 0; key < 10_000; key++) {
      tree = tree.with(key, key).with(-key, key);
    }
    assertThat(tree.height()).isLessThanOrEqualTo(20);
    for (int key = -9_999; key < 9_990; key++) {
      tree = tree.without(key);
    }
    assertThat(tree.height()).isEqualTo(4);
  }
}
