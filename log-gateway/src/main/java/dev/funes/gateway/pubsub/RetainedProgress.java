package dev.funes.gateway.pubsub;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.concurrent.SharedCall;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.GatewayException;
import dev.funes.proto.v1.RetainedPosition;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the offset before which all retained messages are stored. {@link RetainedWriter} rarely
 * stores an offset that only skips other records, so this class reads those from the log.
 * Thread-safe.
 */
final class RetainedProgress {
  private static final long READ_SECONDS_MAX = 10;

  private record Reached(long topicId, long offset) {
    boolean covers(long topic, long wanted) {
      return wanted == 0 || (topicId == topic && offset >= wanted);
    }
  }

  private final Supplier<CompletableFuture<RetainedPosition>> position;
  private final Supplier<@Nullable TopicLog> logs;
  private final SharedCall<Reached> update = new SharedCall<>(this::advance);
  private volatile Reached reached = new Reached(0, 0);

  RetainedProgress(
      Supplier<CompletableFuture<RetainedPosition>> position, Supplier<@Nullable TopicLog> logs) {
    this.position = position;
    this.logs = logs;
  }

  /** Fails with UNAVAILABLE unless the retained messages before the offset are stored. */
  CompletableFuture<Void> require(long topicId, long offset) {
    return reached.covers(topicId, offset)
        ? completedFuture(null)
        : update
            .call()
            .thenAccept(now -> {
              if (!now.covers(topicId, offset)) {
                throw new GatewayException(
                    GatewayException.Kind.UNAVAILABLE,
                    "the retained messages are behind the topic");
              }
            });
  }

  /** Waits until the retained messages that the topic has now are stored. */
  CompletableFuture<Void> awaitEnd() {
    TopicLog log = logs.get();
    return log == null
        ? completedFuture(null)
        : log.endOffset()
            .thenCompose(
                end -> BrokerCalls.retryIdempotent(() -> require(log.topic().topicId(), end)));
  }

  private CompletableFuture<Reached> advance() {
    return position
        .get()
        .thenCompose(stored -> {
          long id = stored.getTopicId();
          long from =
              reached.covers(id, stored.getOffset() + 1) ? reached.offset() : stored.getOffset();
          TopicLog log = logs.get();
          CompletableFuture<Long> next =
              log == null || log.topic().topicId() != id
                  ? completedFuture(from)
                  : log.endOffset().thenCompose(end -> firstRetained(log, from, end));
          return next.thenApply(offset -> reached = new Reached(id, offset));
        });
  }

  /** Returns the offset of the next retained message, or as far as the log was read without one. */
  private static CompletableFuture<Long> firstRetained(TopicLog log, long from, long end) {
    if (from >= end) {
      return completedFuture(from);
    }
    return log.read(from, null)
        .completeOnTimeout(new FeedPage(from, from, List.of()), READ_SECONDS_MAX, TimeUnit.SECONDS)
        .thenCompose(page ->
            page.records().stream()
                .filter(TopicRecord::retain)
                .findFirst()
                .map(record -> completedFuture(record.offset()))
                .orElseGet(() ->
                    page.next() > from
                        ? firstRetained(log, page.next(), end)
                        : completedFuture(from)));
  }
}
