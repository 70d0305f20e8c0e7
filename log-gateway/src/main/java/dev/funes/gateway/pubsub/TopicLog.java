package dev.funes.gateway.pubsub;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.FetchRange;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.Topic;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.transientqueue.PartitionFollower;
import dev.funes.record.LogRecord;
import io.micrometer.core.instrument.Counter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the first partition of an exchange's topic.
 *
 * @param thread completes reads. Only this thread may follow the topic
 */
record TopicLog(
    Broker broker, RequestContext context, ScheduledExecutorService thread, Topic topic) {
  private static final Logger LOG = LoggerFactory.getLogger(TopicLog.class);
  private static final int PAGE_BYTES_MAX = 256 << 10;

  CompletableFuture<Long> endOffset() {
    return offset(OffsetQuery.stable(topic.name(), 0));
  }

  /** Returns a follower that has not been started. */
  PartitionFollower follow(long offset, PartitionFollower.Reader reader) {
    var range = new FetchRange(topic.name(), 0, offset, FetchRange.NO_END, topic.topicId());
    return new PartitionFollower(broker.log(), context, thread, range, PAGE_BYTES_MAX, reader);
  }

  /**
   * Waits for the page at an offset. Cancelling the result ends the wait.
   *
   * @param skipped counts the offsets that retention has removed, for which the page is empty; null
   *     if their removal loses nothing
   */
  CompletableFuture<FeedPage> read(long offset, @Nullable Counter skipped) {
    return readOr(
        offset, start -> completedFuture(counted(new FeedPage(offset, start, List.of()), skipped)));
  }

  /** Like {@link #read}, with the saved messages in place of what retention has removed. */
  CompletableFuture<FeedPage> readWithSaved(long offset, Counter skipped, boolean isPersistent) {
    if (broker.view().featureLevel() < FeatureLevel.SAVED_MESSAGES) {
      return read(offset, skipped);
    }
    var saved = new SavedMessages(broker.rows(), topic.topicId());
    return readOr(
        offset,
        start ->
            saved
                .read(offset, start)
                .thenCombine(
                    saved.state(),
                    (page, state) ->
                        isPersistent && page.next() <= state.position().getOffset()
                            ? page
                            : counted(page, skipped)));
  }

  /**
   * @param removed gets the log start offset, if that is beyond the offset
   */
  private CompletableFuture<FeedPage> readOr(
      long offset, LongFunction<CompletableFuture<FeedPage>> removed) {
    CompletableFuture<FeedPage> page = new CompletableFuture<>();
    PartitionFollower follower =
        follow(
            offset,
            new PartitionFollower.Reader() {
              @Override
              public void read(List<LogRecord> records, long nextOffset) {
                if (nextOffset > offset && !page.isDone()) {
                  page.complete(FeedPage.of(offset, nextOffset, records));
                }
              }

              @Override
              public void lost(BrokerError error) {
                skip(offset, error, removed, page);
              }
            });
    thread.execute(follower::start);
    var _ = page.whenCompleteAsync((_, _) -> follower.close(), thread);
    return page;
  }

  private void skip(
      long offset,
      BrokerError error,
      LongFunction<CompletableFuture<FeedPage>> removed,
      CompletableFuture<FeedPage> page) {
    var _ =
        offset(OffsetQuery.earliest(topic.name(), 0))
            .thenCompose(
                start ->
                    start > offset
                        ? removed.apply(start)
                        : failedFuture(new BrokerException(error)))
            .whenCompleteAsync(
                (result, failure) -> {
                  if (failure == null) {
                    page.complete(result);
                  } else {
                    page.completeExceptionally(
                        new BrokerException(BrokerErrors.unavailable(error.message())));
                  }
                },
                thread);
  }

  private FeedPage counted(FeedPage page, @Nullable Counter skipped) {
    long missing = page.next() - page.from() - page.records().size();
    if (skipped != null && missing > 0) {
      LOG.warn(
          "retention removed offsets {} to {} of topic {} before they were read for subscribers",
          page.from(),
          page.next() - 1,
          topic.name());
      skipped.increment((double) missing);
    }
    return page;
  }

  private CompletableFuture<Long> offset(OffsetQuery query) {
    return BrokerCalls.retryIdempotent(
        () ->
            broker
                .log()
                .listOffsets(context, List.of(query))
                .thenApply(results -> results.getFirst().offset()));
  }
}
