package dev.funes.client;

import dev.funes.record.Murmur2;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Searches for an existing reply. Replies are keyed by correlation id, so it scans the partitions
 * that this key selects with the current partition count or a lower one.
 */
final class ReplySearch {
  /** The expected maximum clock skew between requesters and repliers. */
  private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(10);

  private static final Duration POLL = Duration.ofSeconds(1);

  /** The ids that a filter can quote without escapes. */
  private static final Pattern PLAIN_ID = Pattern.compile("[a-zA-Z0-9._:-]{1,200}");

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
      List<TopicPartition> partitions =
          IntStream.rangeClosed(1, count)
              .mapToObj(each -> new TopicPartition(replyTopic, Murmur2.partition(key, each)))
              .distinct()
              .toList();
      if (PLAIN_ID.matcher(correlationId).matches()) {
        consumer.filter(
            "key == \"%1$s\" || headers[\"%2$s\"] == \"%1$s\""
                .formatted(correlationId, RequestHeaders.CORRELATION_ID));
      }
      consumer.assign(partitions);
      Long requestedMillis = CorrelationIds.timeMillis(correlationId);
      if (requestedMillis != null) {
        consumer.seekToTimestamp(
            partitions, Math.max(0, requestedMillis - CLOCK_SKEW_MAX.toMillis()));
        Reply reply = scan(consumer, correlationId, cancelled);
        if (reply != null) {
          return Optional.of(reply);
        }
      }
      // The id has another format, or a clock may be wrong, so scan from the start.
      consumer.assign(partitions); // Clears the previous stop offset.
      consumer.seekToBeginning(partitions);
      return Optional.ofNullable(scan(consumer, correlationId, cancelled));
    }
  }

  /** Offsets order the replies within a partition, and timestamps across partitions. */
  private static @Nullable Reply scan(
      Consumer consumer, String correlationId, BooleanSupplier cancelled) {
    consumer.stopAt(consumer.endOffsets()); // A reply behind an open transaction has not come yet.
    Map<Integer, Reply> firsts = new TreeMap<>();
    while (!consumer.atEnd() && firsts.size() < consumer.assignment().size()) {
      if (cancelled.getAsBoolean()) {
        return null;
      }
      for (ConsumedRecord consumed : consumer.poll(POLL)) {
        Reply reply = Reply.of(consumed);
        if (reply != null && reply.correlationId().equals(correlationId)) {
          firsts.putIfAbsent(reply.partition(), reply);
        }
      }
    }
    return firsts.values().stream()
        .min(Comparator.comparingLong(reply -> reply.record().timestampMillis()))
        .orElse(null);
  }
}
