package dev.funes.broker;

/**
 * The offsets that a fetch reads from one partition.
 *
 * @param untilOffset where to stop, exclusive, or {@link #NO_END}
 * @param topicId the id by which the client knows the topic; 0 accepts any
 */
public record FetchRange(String topic, int partition, long offset, long untilOffset, long topicId) {
  public static final long NO_END = Long.MAX_VALUE;
}
