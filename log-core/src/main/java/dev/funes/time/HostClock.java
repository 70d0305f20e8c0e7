package dev.funes.time;

import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;

/**
 * The two clocks of a machine. The wall clock may be wrong by any amount, so only the classes that
 * {@code WallClockRuleTest} lists may use {@link #SYSTEM}.
 */
public interface HostClock extends InstantSource {
  HostClock SYSTEM =
      new HostClock() {
        @Override
        public long wallMicros() {
          Instant now = Instant.now();
          return now.getEpochSecond() * 1_000_000 + now.getNano() / 1_000;
        }

        @Override
        public long monotonicMicros() {
          return System.nanoTime() / 1_000;
        }
      };

  long wallMicros();

  /** It may stand still while the machine is suspended. */
  long monotonicMicros();

  @Override
  default Instant instant() {
    return Instant.EPOCH.plus(wallMicros(), ChronoUnit.MICROS);
  }
}
