package dev.funes.units;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QuantitiesTest {
  @ParameterizedTest
  @CsvSource({
    "0,0",
    "17B,17",
    "1_000_000,1000000",
    "1k,1024",
    "64MiB,67108864",
    "64Mi,67108864",
    "64 MB,67108864",
    "1g,1073741824",
    "1.5GiB,1610612736",
    "0.1k,102",
    "2T,2199023255552"
  })
  void parsesSizes(String text, long bytes) {
    assertThat(Quantities.bytes(text)).hasValue(bytes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "MiB", "-1", "1.000", "1,5MiB", "1.5B", "1ms", "99999999999TiB"})
  void rejectsMalformedSizes(String text) {
    assertThat(Quantities.bytes(text)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "0s,0",
    "500ms,500",
    "10m,600000",
    "10 min,600000",
    "1h30m,5400000",
    "1h 30m,5400000",
    "1.5h,5400000",
    "7 days,604800000",
    "2w1d,1296000000"
  })
  void parsesDurations(String text, long millis) {
    assertThat(Quantities.millis(text)).hasValue(millis);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1", "h", "1M", "1y", "-1h", "1h30", "0.5ms", "99999999999999999d"})
  void rejectsMalformedDurations(String text) {
    assertThat(Quantities.millis(text)).isEmpty();
  }
}
