package dev.funes.cli.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimesAndSizesTest {
  @Test
  void readsDurations() {
    assertThat(TimeFormat.parseDuration("500ms")).isEqualTo(Duration.ofMillis(500));
    assertThat(TimeFormat.parseDuration("0s")).isEqualTo(Duration.ZERO);
    assertThat(TimeFormat.parseDuration("7d")).isEqualTo(Duration.ofDays(7));
    assertThat(TimeFormat.parseDuration("2w1d")).isEqualTo(Duration.ofDays(15));
    assertThat(TimeFormat.parseDuration("1h30m5s")).isEqualTo(Duration.ofSeconds(5_405));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1, 999, 1_000, 61_001, 604_800_000, 90_061_001})
  void readsTheDurationsThatItPrints(long millis) {
    String printed = TimeFormat.printDuration(millis);

    assertThat(TimeFormat.parseDuration(printed).toMillis()).as(printed).isEqualTo(millis);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1", "h", "1y", "1h ", "-1h", "1,5h", "99999999999999999d"})
  void rejectsInvalidDurations(String text) {
    assertThatThrownBy(() -> TimeFormat.parseDuration(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'" + text + "'");
  }

  @Test
  void readsSizes() {
    assertThat(SizeFormat.parse("0")).isZero();
    assertThat(SizeFormat.parse("17B")).isEqualTo(17);
    assertThat(SizeFormat.parse("64KiB")).isEqualTo(65_536);
    assertThat(SizeFormat.parse("10GiB")).isEqualTo(10L << 30);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "KiB", "1XB", "-1", "1,5MiB", "99999999999TiB"})
  void rejectsInvalidSizes(String text) {
    assertThatThrownBy(() -> SizeFormat.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'" + text + "'");
  }

  @Test
  void printsSizesForPeople() {
    assertThat(SizeFormat.print(0)).isEqualTo("0 B");
    assertThat(SizeFormat.print(1_023)).isEqualTo("1023 B");
    assertThat(SizeFormat.print(1_536)).isEqualTo("1.5 KiB");
    assertThat(SizeFormat.print(1L << 30)).isEqualTo("1.0 GiB");
  }
}
