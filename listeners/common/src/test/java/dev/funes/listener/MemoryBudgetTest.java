package dev.funes.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
  private final MemoryBudget budget = new MemoryBudget(100);
  private final List<String> evicted = new ArrayList<>();
  private final MemoryBudget.Share large = budget.open(() -> evicted.add("large"));
  private final MemoryBudget.Share small = budget.open(() -> evicted.add("small"));

  @Test
  void theLargestHolderIsEvictedOnceAndNoLongerCounts() {
    large.set(90);
    small.set(10);
    assertThat(evicted).isEmpty();

    small.add(1);
    large.set(200);
    large.close();

    assertThat(evicted).containsExactly("large");
    assertThat(budget.bytes()).isEqualTo(11);
  }

  @Test
  void memoryIsTightAboveAQuarterOfTheLimit() {
    large.set(25);
    small.set(1);
    assertThat(budget.isTight()).isTrue();

    small.close();
    assertThat(budget.isTight()).isFalse();
  }
}
