package dev.funes.gateway.forward;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class NodeAbsencesTest {
  private static final Set<Integer> ALL = Set.of(1, 2, 3);

  private final NodeAbsences absences = new NodeAbsences(2, 30_000);

  @Test
  void aNodeIsGoneAfterThirtySecondsWithoutAResponse() {
    observe(30, Set.of(2, 3), true);
    assertThat(absences.isGone(1)).isFalse();
    observe(1, Set.of(2, 3), true);
    assertThat(ALL).filteredOn(absences::isGone).containsExactly(1);
    assertThat(absences.sweeps()).isTrue();

    observe(1, ALL, true);
    assertThat(absences.isGone(1)).isFalse();
    assertThat(absences.sweeps()).isFalse();
  }

  @Test
  void theTimeForWhichThisNodeWasCutOffDoesNotCount() {
    observe(100, Set.of(2), false);
    assertThat(absences.sweeps()).isFalse();
    observe(1, Set.of(2, 3), true);
    assertThat(absences.isGone(1)).isFalse();
  }

  @Test
  void theTimeForWhichThisNodeWasPausedDoesNotCount() {
    observe(1, Set.of(2, 3), true);
    absences.observe(ALL, Set.of(2, 3), true, 60_000);
    assertThat(absences.isGone(1)).isFalse();
  }

  private void observe(int seconds, Set<Integer> reachable, boolean hasQuorum) {
    for (int i = 0; i < seconds; i++) {
      absences.observe(ALL, reachable, hasQuorum, 1_000);
    }
  }
}
