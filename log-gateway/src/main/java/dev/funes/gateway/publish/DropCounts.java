package dev.funes.gateway.publish;

import dev.funes.broker.Broker;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.InternalNames;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.route.RoutingDropReason;
import dev.funes.proto.v1.ForwardingReport;
import dev.funes.proto.v1.Queue;
import io.micrometer.core.instrument.Counter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Collects what this node's gateway drops, and adds it to the replicated counts of the queues. A
 * crash loses what has not been sent. Thread-safe.
 */
public final class DropCounts {
  private final Broker broker;
  private final Counter ofDefaultExchange;

  /**
   * The counts by reason, for the catalog entry of a queue or, if its router counts, an exchange.
   */
  private final Map<Long, Map<String, Long>> unsent = new ConcurrentHashMap<>();

  DropCounts(Broker broker) {
    this.broker = broker;
    this.ofDefaultExchange =
        Counter.builder("gateway.default.exchange.dropped")
            .description("Messages for queues that do not exist")
            .tag("reason", RoutingDropReason.UNROUTABLE.label())
            .register(broker.metrics().registry());
  }

  /**
   * Does nothing if the queue does not exist, unless it is the future router of an exchange. The
   * empty name stands for the default exchange.
   */
  public void count(String queue, RoutingDropReason reason) {
    Queue known = broker.queueLookup().byName(queue);
    if (known != null) {
      add(known.getQueueId(), reason.label(), 1);
    } else if (queue.isEmpty() && reason == RoutingDropReason.UNROUTABLE) {
      ofDefaultExchange.increment();
    } else if (InternalNames.isRouter(queue)) {
      add(Long.parseLong(queue.substring(InternalNames.QUEUE_PREFIX.length())), reason.label(), 1);
    }
  }

  /** Sends the counts. The result never fails. */
  public CompletableFuture<Void> flush() {
    List<CompletableFuture<Void>> reports = new ArrayList<>();
    for (long id : List.copyOf(unsent.keySet())) {
      CatalogEntry entry = broker.catalog().current().get(id);
      if (entry == null) {
        unsent.remove(id);
        continue;
      }
      Queue queue =
          entry.key().kind() == CatalogKind.EXCHANGE
              ? broker.queueLookup().byName(InternalNames.router(id))
              : broker.queueLookup().byId(id);
      Map<String, Long> counts = queue == null ? null : unsent.remove(id);
      if (queue != null && counts != null) {
        reports.add(send(queue, counts));
      }
    }
    return Futures.all(reports);
  }

  private CompletableFuture<Void> send(Queue queue, Map<String, Long> counts) {
    var report = ForwardingReport.newBuilder().putAllDropped(counts).build();
    return Futures.call(() -> broker.queues().report(queue, report))
        .exceptionally(failure -> {
          if (!BrokerCalls.failedWith(failure, ErrorCode.UNKNOWN_OUTCOME)) {
            counts.forEach((reason, count) -> add(queue.getQueueId(), reason, count));
          }
          return null;
        });
  }

  private void add(long id, String reason, long count) {
    unsent.compute(
        id,
        (_, known) -> {
          Map<String, Long> counts = known == null ? new HashMap<>() : known;
          counts.merge(reason, count, Long::sum);
          return counts;
        });
  }
}
