package dev.funes.kafka.share;

import dev.funes.broker.RequestContext;
import dev.funes.proto.v1.Delivery;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/**
 * Leases the records of one ShareFetch from the queues of its session, and waits while there are
 * none. One step runs at a time.
 */
final class ShareAcquisition {
  private static final int WAIT_MILLIS_MAX = 20_000;
  private static final int BYTES_MAX = 2 << 20;

  /** The limit of one receive call. */
  private static final int RECORDS_MAX = 1_000;

  /** The limit of one settle call. */
  private static final int HELD_RECORDS_MAX = 10_000;

  /** The partitions of one topic, and what became of them. */
  static final class Source {
    final long topicId;
    final List<Integer> partitions;
    List<Delivery> deliveries = List.of();
    @Nullable ApiError error;
    private List<Integer> existing = List.of();
    private @Nullable ShareHolder holder;

    Source(long topicId, List<Integer> partitions) {
      this.topicId = topicId;
      this.partitions = partitions;
    }
  }

  private final List<Source> sources;
  private final ShareSession session;
  private final RequestContext context;
  private final SessionAccess access;
  private final CompletableFuture<Void> over;
  private final CompletableFuture<List<Source>> result = new CompletableFuture<>();
  private final Executor executor;
  private int recordsLeft;
  private int bytesLeft;

  /** Prepares a fetch, and ends the wait of the session's previous one. */
  ShareAcquisition(
      ShareSession session,
      ShareFetchRequestData data,
      RequestContext context,
      SessionAccess access,
      Executor executor) {
    this.sources =
        session.partitionsToFetch().stream()
            .map(topic -> new Source(topic.getKey(), topic.getValue()))
            .toList();
    this.session = session;
    this.context = context;
    this.access = access;
    this.executor = executor;
    this.recordsLeft =
        Math.min(
            Math.min(data.maxRecords(), RECORDS_MAX), HELD_RECORDS_MAX - session.heldRecords());
    this.bytesLeft = Math.clamp(data.maxBytes(), 1, BYTES_MAX);
    this.over =
        session
            .interruption()
            .completeOnTimeout(
                null, Math.clamp(data.maxWaitMs(), 0, WAIT_MILLIS_MAX), TimeUnit.MILLISECONDS);
  }

  CompletableFuture<List<Source>> run() {
    attempt();
    return result;
  }

  private void attempt() {
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (Source source : sources) {
      done = done.thenCompose(_ -> lease(source));
    }
    var _ =
        done.thenRun(this::finishOrWait)
            .exceptionally(failure -> {
              result.completeExceptionally(failure);
              return null;
            });
  }

  private CompletableFuture<Void> lease(Source source) {
    if (source.error != null || recordsLeft <= 0 || bytesLeft <= 0) {
      return CompletableFuture.completedFuture(null);
    }
    return access
        .holder(context, session, source.topicId)
        .thenCompose(holder -> {
          source.existing = access.existing(source.topicId, source.partitions);
          if (source.existing.isEmpty()) {
            throw Errors.UNKNOWN_TOPIC_OR_PARTITION.exception();
          }
          source.holder = holder;
          return holder.acquire(source.existing, recordsLeft, bytesLeft, hasRecords());
        })
        .handle((deliveries, failure) -> {
          if (failure != null) {
            source.error = ShareErrors.ofPartition(failure);
          } else {
            source.deliveries = deliveries;
            recordsLeft -=
                deliveries.stream().anyMatch(Delivery::getAlone) ? recordsLeft : deliveries.size();
            bytesLeft -= deliveries.stream().mapToInt(Delivery::getSerializedSize).sum();
          }
          return null;
        });
  }

  private boolean hasRecords() {
    return sources.stream().anyMatch(source -> !source.deliveries.isEmpty());
  }

  /** An error waits too, because a client repeats its fetch at once. */
  private void finishOrWait() {
    if (over.isDone() || hasRecords()) {
      over.complete(null); // cancels its timer
      result.complete(sources);
      return;
    }
    CompletableFuture<Boolean> woken = new CompletableFuture<>();
    List<CompletableFuture<Boolean>> waits = new ArrayList<>();
    for (Source source : sources) {
      if (source.error == null && source.holder != null) {
        CompletableFuture<Boolean> wait =
            source.holder.awaitAvailable(source.existing, WAIT_MILLIS_MAX);
        waits.add(wait);
        var _ =
            wait.thenAccept(available -> {
              if (available) {
                woken.complete(true);
              }
            });
      }
    }
    var _ =
        woken
            .applyToEither(over.thenApply(_ -> false), available -> available)
            .thenAcceptAsync(
                available -> {
                  waits.forEach(wait -> wait.cancel(false));
                  if (available) {
                    attempt();
                  } else {
                    result.complete(sources);
                  }
                },
                executor);
  }
}
