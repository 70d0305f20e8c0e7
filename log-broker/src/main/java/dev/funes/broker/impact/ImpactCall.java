package dev.funes.broker.impact;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.Isolation;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.broker.RequestContext;
import dev.funes.broker.Retry;
import dev.funes.proto.v1.DescribeQueueResponse;
import dev.funes.proto.v1.Queue;
import dev.funes.security.Principal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * The blocking reads of one assessment, which share a deadline. They throw BrokerException. Not
 * thread-safe.
 */
final class ImpactCall {
  static final int BATCH_MAX = 1_000;

  private static final long SECONDS_MAX = 20;
  private static final Retry RETRY = Retry.forMillis(3_000);
  private static final Principal NODE =
      new Principal("impact", Principal.Kind.NODE, Principal.NEVER, 0);

  final ImpactSources sources;
  final RequestContext caller;

  /** Finds the readers that the caller may not see. */
  final RequestContext node;

  private final long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS_MAX);

  ImpactCall(ImpactSources sources, RequestContext caller) {
    this.sources = sources;
    this.caller = caller;
    this.node = RequestContext.ofClient(NODE, caller.connection());
  }

  <T> T await(Supplier<CompletableFuture<T>> read) {
    long leftNanos = deadlineNanos - System.nanoTime();
    if (leftNanos <= 0) {
      throw late();
    }
    try {
      return RETRY.idempotent(read).orTimeout(leftNanos, TimeUnit.NANOSECONDS).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof TimeoutException
          ? late()
          : new BrokerException(BrokerErrors.from(e));
    }
  }

  /** Returns the number of records in each range. */
  Map<OffsetRange, Long> count(Stream<OffsetRange> ranges, Isolation isolation) {
    Map<OffsetRange, Long> counts = new HashMap<>();
    ranges
        .distinct()
        .gather(Gatherers.windowFixed(BATCH_MAX))
        .forEach(batch -> {
          List<OffsetQuery> queries =
              batch.stream()
                  .map(each ->
                      OffsetQuery.unread(each.topic(), each.partition(), each.from(), each.to())
                          .with(isolation))
                  .toList();
          List<Long> found =
              await(() ->
                  sources
                      .routing()
                      .offsets()
                      .list(queries, false, node.peers())
                      .thenApply(results -> results.stream().map(ImpactCall::records).toList()));
          for (int i = 0; i < batch.size(); i++) {
            counts.put(batch.get(i), found.get(i));
          }
        });
    return counts;
  }

  List<DescribeQueueResponse> describe(Stream<Queue> queues) {
    return queues
        .distinct()
        .gather(Gatherers.windowFixed(BATCH_MAX))
        .flatMap(batch -> await(() -> sources.queueStates().describe(batch)).stream())
        .toList();
  }

  private static long records(OffsetResult result) {
    return switch (result) {
      case OffsetResult.Found found -> found.records().orElseThrow();
      case OffsetResult.Failed(BrokerError error) -> throw new BrokerException(error);
    };
  }

  private static BrokerException late() {
    return new BrokerException(
        BrokerErrors.of(
            ErrorCode.LIMIT_EXCEEDED, "the assessment took more than " + SECONDS_MAX + " s"));
  }
}
