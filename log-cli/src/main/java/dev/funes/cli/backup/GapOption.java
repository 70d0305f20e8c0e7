package dev.funes.cli.backup;

import dev.funes.replication.backup.OffsetGap;
import org.jspecify.annotations.Nullable;

/**
 * The {@code --offset-gap} of a restore or recovery.
 *
 * @param given null if the command chooses the gap
 */
record GapOption(@Nullable Long given) {
  /** Each 2^30 offsets take a segment in every partition. */
  static final long OFFSETS_MAX = 1_000_000_000_000L;

  void requireAtLeast(long least) {
    if (given != null && (given < least || given > OFFSETS_MAX)) {
      throw StoreOptions.usage(
          "--offset-gap must be %d to %d, was %d".formatted(least, OFFSETS_MAX, given));
    }
  }

  boolean isNone() {
    return given != null && given == 0;
  }

  /**
   * @param minimum see {@link EarlierGaps#minimum}
   */
  OffsetGap choose(long ageMillis, long minimum) {
    if (minimum > OFFSETS_MAX) {
      throw StoreOptions.usage(
          "after the earlier restores, the offset gap would exceed its limit of %d; delete the notes of those that served no clients under restores/gaps/ in the store"
              .formatted(OFFSETS_MAX));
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
