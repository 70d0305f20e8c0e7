package dev.funes.client;

/**
 * Thrown when a consumer's position is before the start or beyond the end of a partition, or
 * belongs to a topic that was deleted and re-created.
 */
public final class OffsetOutOfRangeException extends FunesException {
  private static final long serialVersionUID = 1L;

  private final transient TopicPartition partition;
  private final long requestedOffset;
  private final long logStartOffset;
  private final long endOffset;
  private final boolean topicRecreated;

  OffsetOutOfRangeException(
      TopicPartition partition, long requestedOffset, long logStartOffset, long endOffset) {
    this(
        "offset %d of %s is out of range: the log starts at %d and ends at %d"
            .formatted(requestedOffset, partition, logStartOffset, endOffset),
        partition,
        requestedOffset,
        logStartOffset,
        endOffset,
        false);
  }

  private OffsetOutOfRangeException(
      String message,
      TopicPartition partition,
      long requestedOffset,
      long logStartOffset,
      long endOffset,
      boolean topicRecreated) {
    super(ErrorCode.OFFSET_OUT_OF_RANGE, message, "offset", 0, null);
    this.partition = partition;
    this.requestedOffset = requestedOffset;
    this.logStartOffset = logStartOffset;
    this.endOffset = endOffset;
    this.topicRecreated = topicRecreated;
  }

  static OffsetOutOfRangeException topicRecreated(
      TopicPartition partition, long requestedOffset, long logStartOffset, long endOffset) {
    return new OffsetOutOfRangeException(
        "topic %s was deleted and re-created: offset %d of %s belongs to the deleted topic; the new log starts at %d and ends at %d"
            .formatted(partition.topic(), requestedOffset, partition, logStartOffset, endOffset),
        partition,
        requestedOffset,
        logStartOffset,
        endOffset,
        true);
  }

  /**
   * Returns true if the offset belongs to a deleted topic. {@link #logStartOffset()} and {@link
   * #endOffset()} then describe the new topic of the same name.
   */
  public boolean isTopicRecreated() {
    return topicRecreated;
  }

  /** Returns the partition that was being read. */
  public TopicPartition partition() {
    return partition;
  }

  /** Returns the offset that is out of range. */
  public long requestedOffset() {
    return requestedOffset;
  }

  /** Returns the offset of the oldest retained record. */
  public long logStartOffset() {
    return logStartOffset;
  }

  /** Returns the next offset to be written, which is the highest valid position. */
  public long endOffset() {
    return endOffset;
  }
}
