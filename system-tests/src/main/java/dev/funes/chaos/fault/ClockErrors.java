package dev.funes.chaos.fault;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Chooses the offsets of wrong clocks, in seconds. */
public enum ClockErrors {
  /** Minutes, hours, days, months or years with equal probability, ahead or behind. */
  ANY,
  /** Longer than every default retention and expiry. */
  YEARS_AHEAD;

  private static final Duration YEAR = Duration.ofDays(365);

  /** Each magnitude lies between two neighbors. */
  private static final List<Duration> BOUNDS =
      List.of(
          Duration.ofMinutes(2),
          Duration.ofHours(1),
          Duration.ofDays(1),
          Duration.ofDays(31),
          YEAR,
          YEAR.multipliedBy(5));

  /** Returns one offset. */
  long next(RandomGenerator random) {
    int magnitude = this == ANY ? random.nextInt(BOUNDS.size() - 1) : BOUNDS.size() - 2;
    long seconds =
        random.nextLong(BOUNDS.get(magnitude).toSeconds(), BOUNDS.get(magnitude + 1).toSeconds());
    boolean ahead = this == YEARS_AHEAD || random.nextBoolean();
    return ahead ? seconds : -seconds;
  }

  /** Returns offsets that differ from each other by minutes at least, so no two clocks agree. */
  List<Long> different(RandomGenerator random, int count) {
    List<Long> offsets = new ArrayList<>();
    while (offsets.size() < count) {
      long offset = next(random);
      if (offsets.stream()
          .allMatch(other -> Math.abs(other - offset) >= BOUNDS.getFirst().toSeconds())) {
        offsets.add(offset);
      }
    }
    return offsets;
  }

  /** Returns an offset in its largest unit, such as "3 days behind". */
  static String describe(long seconds) {
    Duration error = Duration.ofSeconds(Math.abs(seconds));
    String amount =
        error.toDays() >= 2
            ? error.toDays() + " days"
            : error.toHours() >= 2 ? error.toHours() + " hours" : error.toMinutes() + " minutes";
    return amount + (seconds < 0 ? " behind" : " ahead");
  }
}
