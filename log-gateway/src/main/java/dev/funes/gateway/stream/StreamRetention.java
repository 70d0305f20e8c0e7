package dev.funes.gateway.stream;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.Broker;
import dev.funes.broker.QueueLookup;
import dev.funes.broker.RequestContext;
import dev.funes.broker.dependants.StreamTopics;
import dev.funes.concurrent.Futures;
import dev.funes.concurrent.Scheduler;
import dev.funes.proto.v1.Queue;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Alters the topics of streams when policies change their retention. Every node does that for each
 * change that it applies, and at its start, so the work survives any node's failure. The broker
 * rejects an outdated alteration. Thread-safe.
 */
final class StreamRetention implements QueueLookup.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(StreamRetention.class);
  private static final long RETRY_MILLIS = 1_000;
  private static final int ROUND_STREAMS_MAX = 32;

  private final Broker broker;
  private final RequestContext own;
  private final Scheduler timer;

  // Guarded by this.
  private final Set<Long> unchecked = new LinkedHashSet<>();
  private boolean running;

  StreamRetention(Broker broker, RequestContext own, Scheduler timer) {
    this.broker = broker;
    this.own = own;
    this.timer = timer;
  }

  @Override
  public synchronized void changed(@Nullable Queue before, @Nullable Queue after) {
    if (after != null && StreamTopics.definesRetention(after)) {
      unchecked.add(after.getQueueId());
      if (!running) {
        schedule(List.of());
      }
    }
  }

  private synchronized void schedule(List<Long> failed) {
    unchecked.addAll(failed);
    List<Long> next = unchecked.stream().limit(ROUND_STREAMS_MAX).toList();
    next.forEach(unchecked::remove);
    running = !next.isEmpty();
    if (running) {
      timer.after(
          "alter the topics of streams", failed.isEmpty() ? 0 : RETRY_MILLIS, () -> round(next));
    }
  }

  private void round(List<Long> streams) {
    var _ =
        Futures.call(broker.queueLookup()::sync)
            .thenComposeAsync(
                _ -> Futures.all(streams.stream().map(this::alter).toList()),
                timer.executor("alter the topics of streams"))
            .whenComplete((_, failure) -> {
              if (failure != null) {
                LOG.debug("cannot apply the retention of streams yet", failure);
              }
              schedule(failure == null ? List.of() : streams);
            });
  }

  private CompletableFuture<Void> alter(long id) {
    return Optional.ofNullable(broker.queueLookup().byId(id))
        .flatMap(stream ->
            Optional.ofNullable(broker.view().topic(stream.getTopicId()))
                .flatMap(topic -> StreamTopics.alteration(stream, topic)))
        .map(request -> Futures.call(() -> broker.topics().alter(own, request)).thenRun(() -> {}))
        .orElse(completedFuture(null));
  }
}
