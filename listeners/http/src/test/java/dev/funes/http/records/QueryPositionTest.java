package dev.funes.http.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class QueryPositionTest {
  private static final long SIX = Instant.parse("2026-01-01T06:00:00Z").toEpochMilli();

  @Test
  void aTimeHasSeveralForms() {
    assertThat(
            Stream.of(
                "@" + SIX,
                "@2026-01-01T06:00:00Z",
                "2026-01-01T06:00",
                "@2026-01-01 06:00:00.000",
                "@2026-01-01T07:00+01:00",
                "@2026-01-01T07:00 01:00",
                "@2026-01-01T05:00-01:00",
                "@-15m"))
        .allSatisfy(text -> assertThat(parse(text)).isEqualTo(new QueryPosition.Time(SIX)));
    assertThat(parse("@2026-01-01")).isEqualTo(new QueryPosition.Time(SIX - 6 * 3_600_000));
  }

  @Test
  void anythingElseIsRejected() {
    for (String text : List.of("", "@", "1.5", "9".repeat(19), "@2026-13-01", "@1969-01-01")) {
      assertThatThrownBy(() -> parse(text)).hasMessageStartingWith("from must be start, end");
    }
  }

  private static QueryPosition parse(String text) {
    return QueryPosition.parse("from", text, SIX + 15 * 60_000);
  }
}
