package dev.funes.client;

import dev.funes.record.Murmur2;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Searches for an existing reply. Replies are keyed by correlation id, so it scans one partition.
 */
final class ReplySearch {
  /** The expected maximum clock skew between requesters and repliers. */
  private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(10);

  private static final Duration POLL = Duration.ofSeconds(1);

  private final ClientConfig config;
  private final WaitListener waits;

  ReplySearch(ClientConfig config, WaitListener waits) {
    this.config = config;
    this.waits = waits;
  }

  /**
   * Returns the first reply with this correlation id. Blocks while it scans.
   *
   * @param cancelled returns true to end the search with an empty result
   * @throws FunesException UNKNOWN_TOPIC if the reply topic does not exist
   */
  Optional<Reply> find(String replyTopic, String correlationId, BooleanSupplier cancelled) {
    try (Consumer consumer = Consumer.open(config, null, GroupOptions.DEFAULTS, waits)) {
      int count = consumer.partitions(replyTopic).size();
      byte[] key = correlationId.getBytes(StandardCharsets.UTF_8);
      TopicPartition partition = new TopicPartition(replyTopic, Murmur2.partition(key, count));
      consumer.assign(List.of(partition));
      Long requestedMillis = CorrelationIds.timeMillis(correlationId);
      if (requestedMillis != null) {
        consumer.seekToTimestamp(
            List.of(partition), Math.max(0, requestedMillis - CLOCK_SKEW_MAX.toMillis()));
        Reply reply = scan(consumer, correlationId, cancelled);
        if (reply != null) {
          return Optional.of(reply);
        }
      }
      // The id has another format, or a clock may be wrong, so scan from the start.
      consumer.assign(List.of(partition)); // Clears the previous stop offset.
      consumer.seekToBeginning(List.of(partition));
      return Optional.ofNullable(scan(consumer, correlationId, cancelled));
    }
  }

  private static @Nullable Reply scan(
      Consumer consumer, String correlationId, BooleanSupplier cancelled) {
    consumer.stopAtEnd();
    while (!consumer.atEnd() && !cancelled.getAsBoolean()) {
      for (ConsumedRecord consumed : consumer.poll(POLL)) {
        Reply reply = Reply.of(consumed);
        if (reply != null && reply.correlationId().equals(correlationId)) {
          return reply;
        }
      }
    }
    return null;
  }
}
