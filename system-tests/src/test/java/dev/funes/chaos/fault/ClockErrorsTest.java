package dev.funes.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ClockErrorsTest {
  private static final long YEAR = Duration.ofDays(365).toSeconds();

  private final SplittableRandom random = new SplittableRandom(1);

  @Test
  void errorsRangeFromMinutesToYearsInBothDirections() {
    assertThat(draw(ClockErrors.ANY))
        .allMatch(seconds -> Math.abs(seconds) >= 120)
        .anyMatch(seconds -> seconds > 0 && seconds < 3_600)
        .anyMatch(seconds -> seconds < 0 && seconds > -3_600)
        .anyMatch(seconds -> seconds > YEAR)
        .anyMatch(seconds -> seconds < -YEAR);
  }

  @Test
  void aClockThatIsYearsAheadPassesEveryDefaultExpiry() {
    assertThat(draw(ClockErrors.YEARS_AHEAD)).allMatch(seconds -> seconds >= YEAR);
  }

  @Test
  void twoWrongClocksNeverAgree() {
    for (int i = 0; i < 10_000; i++) {
      List<Long> offsets = ClockErrors.ANY.different(random, 2);

      assertThat(Math.abs(offsets.getFirst() - offsets.getLast())).isGreaterThanOrEqualTo(120);
    }
  }

  @Test
  void anErrorIsDescribedInItsLargestUnit() {
    assertThat(ClockErrors.describe(200)).isEqualTo("3 minutes ahead");
    assertThat(ClockErrors.describe(-7_300)).isEqualTo("2 hours behind");
    assertThat(ClockErrors.describe(YEAR)).isEqualTo("365 days ahead");
  }

  private List<Long> draw(ClockErrors errors) {
    return LongStream.generate(() -> errors.next(random)).limit(1_000).boxed().toList();
  }
}
