package dev.funes.replication;

/**
 * The resources that a node spends on compacting the partitions that it leads.
 *
 * @param keyMapBytes the heap that the key map of a pass may take
 * @param bytesPerSecond the maximum rate of reading segments and replicating rewritten ones
 */
public record CompactionLimits(int keyMapBytes, long bytesPerSecond) {
  public static final int KEY_MAP_BYTES_MIN = 1 << 10;

  /** The limits of a node whose configuration file sets none. */
  public static final CompactionLimits DEFAULTS = new CompactionLimits(64 << 20, 256L << 20);

  public CompactionLimits {
    if (keyMapBytes < KEY_MAP_BYTES_MIN) {
      throw new IllegalArgumentException(
          "compaction-key-map-bytes must be " + KEY_MAP_BYTES_MIN + " or more, was " + keyMapBytes);
    }
    if (bytesPerSecond < 1) {
      throw new IllegalArgumentException(
          "compaction-bytes-per-second must be 1 or more, was " + bytesPerSecond);
    }
  }
}
