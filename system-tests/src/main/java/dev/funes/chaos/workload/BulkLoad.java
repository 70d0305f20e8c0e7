package dev.funes.chaos.workload;

/**
 * The share of a workload that one idempotent producer sends in large batches. Every batch is large
 * enough for a direct append with the default configuration, and so for direct I/O on followers.
 *
 * @param topic one of the workload's topics; the other producers write to it too
 * @param bytesPerSecond of values; 0 for no bulk load
 * @param batchBytesMax of the values in one batch, from {@link #BATCH_BYTES_MIN} to 16 MiB. Above
 *     {@link #SHARED_BYTES_MAX}, each batch is a single record
 */
public record BulkLoad(String topic, int bytesPerSecond, int batchBytesMax) {
  /** At least the {@code direct-append-bytes} of every scenario. */
  public static final int BATCH_BYTES_MIN = 256 << 10;

  /** The largest batch of many records. */
  static final int SHARED_BYTES_MAX = 2 << 20;

  /** Leaves a wide margin to the nodes' {@code batch-bytes-max}. */
  private static final int BATCH_BYTES_LIMIT = 16 << 20;

  public static final BulkLoad NONE = new BulkLoad("", 0, BATCH_BYTES_MIN);

  public BulkLoad {
    if (bytesPerSecond < 0) {
      throw new IllegalArgumentException("bytesPerSecond: " + bytesPerSecond + " is negative");
    }
    if (batchBytesMax < BATCH_BYTES_MIN || batchBytesMax > BATCH_BYTES_LIMIT) {
      throw new IllegalArgumentException(
          "batchBytesMax: %d is not between %d and %d"
              .formatted(batchBytesMax, BATCH_BYTES_MIN, BATCH_BYTES_LIMIT));
    }
  }

  public boolean isEnabled() {
    return bytesPerSecond > 0;
  }
}
