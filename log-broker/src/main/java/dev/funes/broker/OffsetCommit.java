package dev.funes.broker;

/**
 * The offset that a consumer group commits for one partition.
 *
 * @param offset the next offset to read
 * @param leaderEpoch of the last record read, or {@link #EPOCH_UNKNOWN}
 * @param expectedTopicId the id by which the client knows the topic; 0 accepts any
 */
public record OffsetCommit(
    String topic,
    int partition,
    long offset,
    int leaderEpoch,
    String metadata,
    long expectedTopicId) {
  public static final int EPOCH_UNKNOWN = -1;
}
