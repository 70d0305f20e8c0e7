package dev.funes.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.StatusMarks;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class BrokenPathReportedTest {
  private final Check check = new BrokenPathReported();

  @Test
  void appliesOnlyIfTheStatusWasRequested() {
    assertThat(check.appliesTo(history("load"))).isFalse();
    assertThat(check.appliesTo(history(StatusMarks.UNKNOWN))).isTrue();
  }

  @Test
  void passesIfNoNodeReportsAHealthyCluster() {
    Verdict verdict = check.run(history(StatusMarks.UNHEALTHY, StatusMarks.UNKNOWN));

    assertThat(verdict.green()).isTrue();
    assertThat(verdict.numbers()).containsEntry("requests", 2L).containsEntry("statuses", 1L);
  }

  static List<Edit> faults() {
    return List.of(
        Edit.adding(
            "C29",
            "node 2 says healthy",
            new Op.Mark(2, StatusMarks.HEALTHY, "node 2 says healthy")));
  }

  @ParameterizedTest
  @MethodSource("faults")
  void failsIfOneNodeReportsAHealthyCluster(Edit fault) {
    fault.assertDetected(new Checks(List.of(check)), history(StatusMarks.UNHEALTHY));
  }

  private static History history(String... marks) {
    return new KeyedHistory()
        .build()
        .with(Stream.of(marks).<Op>map(name -> new Op.Mark(1, name, "about " + name)).toList());
  }
}
