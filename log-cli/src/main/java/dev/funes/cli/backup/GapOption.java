package dev.funes.cli.backup;

import dev.funes.replication.backup.OffsetGap;
import org.jspecify.annotations.Nullable;

/**
 * The {@code --offset-gap} of a restore or recovery.
 *
 * @param given null if the command chooses the gap
 */
record GapOption(@Nullable Long given) {
  /** Includes the gaps of earlier restores. Each 2^30 offsets take a segment in a partition. */
  private static final long CUMULATIVE_MAX = 1_000_000_000_000L;

  void requireAtLeast(long least) {
    if (given != null && (given < least || given > CUMULATIVE_MAX)) {
      throw StoreOptions.usage(
          "--offset-gap must be %d to %d, was %d".formatted(least, CUMULATIVE_MAX, given));
    }
  }

  boolean isNone() {
    return given != null && given == 0;
  }

  /**
   * @param minimum see {@link EarlierGaps#minimum}
   */
  OffsetGap choose(long ageMillis, long minimum) {
    if (minimum > CUMULATIVE_MAX) {
      throw StoreOptions.usage(
          "after the earlier restores, the offset gap would exceed its limit of %d; delete the notes of those that served no clients under restores/gaps/ in the store"
              .formatted(CUMULATIVE_MAX));
    }
    if (given == null) {
      return new OffsetGap(Math.max(minimum, OffsetGap.forAge(ageMillis).offsets()));
    }
    if (given < minimum) {
      throw StoreOptions.usage(
          "--offset-gap must be at least %d, because an earlier restore has used the offsets below that; omit it to get a safe gap"
              .formatted(minimum));
    }
    return new OffsetGap(given);
  }
}
