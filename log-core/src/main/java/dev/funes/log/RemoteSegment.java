package dev.funes.log;

/**
 * A segment whose verified copy is in the object store.
 *
 * @param nextOffset the offset after its last one
 * @param recordCount its data records, without fillers and markers
 * @param lastAppendMillis the leader's time of its last append
 * @param maxTimestampMillis the greatest record timestamp; negative if no record has one
 * @param name the last part of its key in the store
 */
public record RemoteSegment(
    long baseOffset,
    long nextOffset,
    int sizeBytes,
    long recordCount,
    long lastAppendMillis,
    long maxTimestampMillis,
    String name) {
  /**
   * True if another Raft group uploaded it before the partition moved. Its name is its whole key.
   */
  public boolean isInherited() {
    return name.indexOf('/') >= 0;
  }

  public RemoteSegment withName(String changed) {
    return new RemoteSegment(
        baseOffset,
        nextOffset,
        sizeBytes,
        recordCount,
        lastAppendMillis,
        maxTimestampMillis,
        changed);
  }
}
