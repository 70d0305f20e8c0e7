package dev.funes.cli.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimestampsTest {
  private static final InstantSource CLOCK =
      InstantSource.fixed(Instant.parse("2026-12-25T12:00:00Z"));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1798240000000 | 2026-12-25T23:06:40Z",
        "1798240000000ms | 2026-12-25T23:06:40Z",
        "1798240000s | 2026-12-25T23:06:40Z",
        "1798240000.123456789s | 2026-12-25T23:06:40.123Z",
        "1798240000ms | 1970-01-21T19:30:40Z",
        "20261225ms | 1970-01-01T05:37:41.225Z",
        "0 | 1970-01-01T00:00:00Z",
        "1500 | 1970-01-01T00:00:01.500Z",
        "20261325 | 1970-01-01T05:37:41.325Z",
        "9223372036854775807 | +292278994-08-17T07:12:55.807Z",
        "2026-12-25T17:30:00+0530 | 2026-12-25T12:00:00Z",
        "2026-12-25 17:30:00 +0530 | 2026-12-25T12:00:00Z",
        "2026-12-25 17:30:00+05:30 | 2026-12-25T12:00:00Z",
        "2026-12-25 07:00-05 | 2026-12-25T12:00:00Z",
        "2026-12-25 12:00 | 2026-12-25T12:00:00Z",
        "2026-12-25 12:00:00 UTC | 2026-12-25T12:00:00Z",
        "2026-12-25t12:00:00z | 2026-12-25T12:00:00Z",
        "2026-12-25T12:00:00,250000000+00:00 | 2026-12-25T12:00:00.250Z",
        "' 2026-12-25' | 2026-12-25T00:00:00Z",
        "-90s | 2026-12-25T11:58:30Z",
      })
  void readsTimes(String text, Instant expected) {
    assertThat(TimeFormat.parseTimestamp(text, CLOCK)).isEqualTo(expected.toEpochMilli());
  }

  @ParameterizedTest
  @CsvSource({
    "1798240000, @1798240000s for epoch seconds (2026-12-25T23:06:40Z)",
    "999999999, @999999999s for epoch seconds (2001-09-09T01:46:39Z)",
    "20261225, @2026-12-25T00:00:00Z for the date",
    "2026122513, '@2026-12-25T13:00:00Z for the date, @2026122513s for epoch seconds'",
    "202612251330, @2026-12-25T13:30:00Z for the date",
    "20261225133059, @2026-12-25T13:30:59Z for the date",
    "1798240000000000, @1798240000000ms for epoch microseconds",
    "1798240000000000000, @1798240000000ms for epoch nanoseconds",
  })
  void rejectsAnAmbiguousNumberAndNamesItsReadings(long number, String reading) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> TimeFormat.parseTimestamp(Long.toString(number), CLOCK))
        .withMessageContaining(reading)
        .withMessageContaining(
            "@%dms for epoch milliseconds (%s)", number, Instant.ofEpochMilli(number));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "s",
        "1h",
        "1.5",
        "1.5ms",
        "99999999999999999s",
        "99999999999999999999",
        "2026-02-30",
        "2026-12-25 25:00",
        "2026-12-25 12",
        "2026-12-25 12:00 +2500",
        "2026-12-25 12:00 IST",
        "25.12.2026"
      })
  void rejectsWhatIsNotATime(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> TimeFormat.parseTimestamp(text, CLOCK))
        .withMessageStartingWith("'%s' is not a valid time: use", text);
  }
}
