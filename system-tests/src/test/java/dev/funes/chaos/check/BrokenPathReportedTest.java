package dev.funes.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.StatusMarks;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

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

  @Test
  void failsIfOneNodeReportsAHealthyCluster() {
    Verdict verdict = check.run(history(StatusMarks.UNHEALTHY, StatusMarks.HEALTHY));

    assertThat(verdict.findings())
        .extracting(Verdict.Finding::text)
        .containsExactly("about " + StatusMarks.HEALTHY);
  }

  private static History history(String... marks) {
    return new KeyedHistory()
        .build()
        .with(Stream.of(marks).<Op>map(name -> new Op.Mark(1, name, "about " + name)).toList());
  }
}
