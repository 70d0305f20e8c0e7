package dev.funes.broker;

import dev.funes.proto.v1.StoredOffset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
  public static final int METADATA_BYTES_MAX = 4_096;

  /** The number of partitions in one commit. */
  public static final int PARTITIONS_MAX = 10_000;

  public static List<OffsetCommit> allOf(List<StoredOffset> messages) {
    return messages.stream()
        .map(each ->
            new OffsetCommit(
                each.getTopic(),
                each.getPartition(),
                each.getOffset(),
                each.hasLeaderEpoch() ? each.getLeaderEpoch() : EPOCH_UNKNOWN,
                each.getMetadata(),
                each.getExpectedTopicId()))
        .toList();
  }

  /**
   * Returns the error for an invalid offset or metadata; null if both are valid.
   *
   * @param prefix precedes the field names {@code offset} and {@code metadata} in the error
   */
  public @Nullable BrokerError problem(String prefix) {
    if (offset < 0) {
      return BrokerErrors.invalid(
          prefix + "offset", prefix + "offset must be 0 or more, was " + offset);
    }
    return metadataProblem(prefix);
  }

  /** Like {@link #problem}, but accepts any offset. */
  public @Nullable BrokerError metadataProblem(String prefix) {
    int bytes = metadata.getBytes(StandardCharsets.UTF_8).length;
    return bytes <= METADATA_BYTES_MAX
        ? null
        : BrokerErrors.invalid(
            prefix + "metadata",
            "%smetadata must have at most %d bytes, has %d"
                .formatted(prefix, METADATA_BYTES_MAX, bytes));
  }
}
