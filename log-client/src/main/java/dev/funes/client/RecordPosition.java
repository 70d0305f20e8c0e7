package dev.funes.client;

/**
 * The location of an acknowledged record, which a majority of replicas have fsynced.
 *
 * @param topic the topic
 * @param partition the partition number
 * @param offset the record's offset
 * @param timestampMillis the record's timestamp in epoch milliseconds, or {@link #NO_TIMESTAMP}
 */
public record RecordPosition(String topic, int partition, long offset, long timestampMillis) {

  /** The timestamp in the position of a duplicate, which is that of its first copy. */
  public static final long NO_TIMESTAMP = -1;

  /** Returns true if the record was not stored, because the topic already had its id. */
  public boolean isDuplicate() {
    return timestampMillis == NO_TIMESTAMP;
  }
}
