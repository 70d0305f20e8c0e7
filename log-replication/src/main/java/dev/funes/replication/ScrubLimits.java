package dev.funes.replication;

import dev.funes.log.OpenFiles;

/**
 * The settings with which a node checks its segments for corruption.
 *
 * @param bytesPerSecond the rate at which the scrubber reads segments and rewrites corrupt ones; at
 *     least 1
 * @param intervalMillis the time from the end of one scrub of all segments to the start of the
 *     next; 0 disables periodic scrubs
 * @param readCheckMillis the checksum of a batch is verified on read if the batch was neither
 *     written nor verified within this time; 0 verifies every read
 */
public record ScrubLimits(long bytesPerSecond, long intervalMillis, long readCheckMillis) {
  /**
   * The settings of a node whose configuration file sets none: a daily scrub that reads 1 TiB in
   * about nine hours.
   */
  public static final ScrubLimits DEFAULTS =
      new ScrubLimits(32L << 20, 24L * 60 * 60_000, OpenFiles.CHECK_AGE_MILLIS_DEFAULT);

  public ScrubLimits {
    if (bytesPerSecond < 1) {
      throw new IllegalArgumentException(
          "scrub-bytes-per-second must be 1 or more, was " + bytesPerSecond);
    }
    if (intervalMillis < 0) {
      throw new IllegalArgumentException(
          "scrub-interval-millis must be 0 or more, was " + intervalMillis);
    }
  }
}
