package dev.funes.gateway.forward;

import static dev.funes.gateway.forward.BlockingCalls.await;
import static dev.funes.gateway.forward.RecordRouter.position;
import static dev.funes.gateway.forward.RecordRouter.settlement;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.Topic;
import dev.funes.concurrent.Backoff;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.ScheduledMessages;
import dev.funes.gateway.declare.InternalQueues;
import dev.funes.gateway.forward.RecordRouter.Outcome;
import dev.funes.gateway.forward.RecordRouter.Routed;
import dev.funes.gateway.route.RouteTargets;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.DescribeQueueRequest;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.ForwardingReport;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueSettings;
import dev.funes.proto.v1.ReceiveRequest;
import dev.funes.proto.v1.SettleRequest;
import dev.funes.proto.v1.Settlement;
import dev.funes.record.MessageHeaders;
import dev.funes.time.ClusterTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Gatherers;

/**
 * Routes the records that producers write directly to the topic of one exchange, and its {@link
 * ScheduledMessages} when they are due, at least once. An internal queue selects them and stores
 * the position and the due times. The catalog deletes it with the exchange. The task runs until it
 * fails or is interrupted.
 *
 * <p>A record whose target is full, stopped or a mirror returns to the queue, and is routed again
 * to the targets that lack it. Later records pass it as long as they fit into the same batch.
 *
 * <p>For an ordered exchange it routes every record. The queue is then ordered by key, so a new
 * leader cannot overtake the records that the old one has leased.
 */
final class ExchangeRouter implements ForwardingWorkers.Task {
  private static final String UNROUTED = "!('" + MessageHeaders.EXCHANGE + "' in headers)";
  private static final int RECORDS_MAX = 1_000;
  private static final int BYTES_MAX = 256 << 10;
  private static final long WAIT_MILLIS = 2_000;

  /** Below the time limit of {@link BlockingCalls#await}. */
  private static final long IDLE_WAIT_MILLIS = 100_000;

  /** Also the time until another node routes the records that a crashed one had leased. */
  private static final long LEASE_MILLIS = 10_000;

  private static final long LEASE_POLL_MILLIS = 100;

  /** So many records can share one search for topic subscribers. */
  private static final int ROUTED_AHEAD_MAX = 100;

  /** The pause after a batch in which no record got further, in milliseconds. */
  private static final Backoff PAUSE = new Backoff(50, 1_000);

  /** The queue keeps the cause of a wait only in memory. */
  private static final long REPORT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final ForwardContext node;
  private final ClusterTime clock;
  private final CatalogEntry entry;
  private final Exchange exchange;
  private final String queue;
  private final RecordRouter records;
  private final FormerBindings former;
  private final WaitingRecords waiting = new WaitingRecords();
  private long pauseMillis;
  private String reported = "";
  private long reportedNanos;

  ExchangeRouter(ForwardContext node, ForwardMeters meters, ClusterTime clock, CatalogEntry entry) {
    this.clock = clock;
    this.node = node;
    this.entry = entry;
    this.exchange = ExchangeEntries.exchange(entry);
    this.queue = InternalQueues.ofRouter(entry);
    this.records = new RecordRouter(node, meters, clock, exchange, queue);
    this.former = new FormerBindings(node, entry);
  }

  @Override
  public void run() throws InterruptedException {

    if (node.broker().queueLookup().byName(queue) == null) {
      createQueue();
    }
    if (!exchange.getOrdered()) {
      awaitEarlierLeases();
    }
    var request =
        ReceiveRequest.newBuilder()
            .setQueue(queue)
            .setRecordsMax(RECORDS_MAX)
            .setBytesMax(BYTES_MAX)
            .setWaitMillis(WAIT_MILLIS)
            .setBatchKeys(exchange.getOrdered())
            .build();
    try {
      while (true) {
        var response = await(node.broker().queues().receive(node.own(), request));
        if (response.getDeliveriesCount() > 0) {
          routeOrReturn(inOrder(response.getDeliveriesList()));
          Thread.sleep(pauseMillis);
        } else {
          report("");
          if (former.current().isEmpty()) {
            await(node.broker().queues().awaitRecord(queue, IDLE_WAIT_MILLIS));
          }
        }
        former.deletePassed();
      }
    } finally {
      report("");
    }
  }

  /** Tells the queue why records wait; empty if none does. */
  private void report(String obstacle) {
    long now = System.nanoTime();
    boolean isDue = !obstacle.isEmpty() && now - reportedNanos > REPORT_INTERVAL_NANOS;
    Queue own =
        obstacle.equals(reported) && !isDue ? null : node.broker().queueLookup().byName(queue);
    if (own != null) {
      reported = obstacle;
      reportedNanos = now;
      var report = ForwardingReport.newBuilder().setProblem(obstacle).build();
      var _ = Futures.call(() -> node.broker().queues().report(own, report));
    }
  }

  /** Later records must not overtake those that a crashed router has leased. */
  private void awaitEarlierLeases() throws InterruptedException {
    var request = DescribeQueueRequest.newBuilder().setName(queue).build();
    long began = System.nanoTime();
    while (true) {
      var summary = await(node.broker().queues().describe(node.own(), request)).getSummary();
      boolean haveExpired = NANOSECONDS.toMillis(System.nanoTime() - began) > LEASE_MILLIS;
      if (summary.getFigures().getLeased() == 0 && (haveExpired || !summary.getIncomplete())) {
        return;
      }
      Thread.sleep(LEASE_POLL_MILLIS);
    }
  }

  /** If this router ends early, the next one need not wait for its leases to expire. */
  private void routeOrReturn(List<Delivery> deliveries) throws InterruptedException {
    try {
      route(deliveries);
    } catch (InterruptedException | RuntimeException e) {
      if (!exchange.getOrdered()) {
        var request = SettleRequest.newBuilder().setQueue(queue);
        deliveries.forEach(
            each -> request.addSettlements(settlement(each, Settlement.Action.RETURN)));
        var _ = Futures.call(() -> node.broker().queues().settle(node.own(), request.build()));
      }
      throw e;
    }
  }

  /** The records that a topic had before it became the exchange's are not routed. */
  private void createQueue() throws InterruptedException {
    QueueSettings settings =
        InternalQueues.settings(LEASE_MILLIS).toBuilder()
            .setFilter(exchange.getOrdered() ? "" : UNROUTED)
            .setOrderedByKey(exchange.getOrdered())
            .build();
    Topic topic = node.broker().view().topic(entry.topicId());
    Queue definition =
        topic == null || entry.ownsTopic()
            ? InternalQueues.fromStart(exchange.getTopic(), settings)
            : await(InternalQueues.fromEnd(node.broker(), node.own(), topic, settings));
    CatalogEntry current = node.routes().catalog().get(entry.id());
    if (current != null) {
      // After a conflict, another node has created the queue, or the next receive fails.
      CatalogChange change =
          CatalogChange.NONE
              .require(entry.key(), current.version())
              .put(
                  CatalogKind.QUEUE.key(queue),
                  CatalogChange.ABSENT,
                  definition.toBuilder().setCreatedMillis(clock.millis()).build().toByteArray(),
                  entry.topicId(),
                  List.of(entry.key()));
      await(node.broker().catalog().change(change));
    }
  }

  private void route(List<Delivery> deliveries) throws InterruptedException {
    // With an old catalog, a record could miss a queue that was bound before it was written.
    await(node.routes().sync());
    waiting.removeStale();
    List<Object> rules = rules();
    Set<String> fullQueues = ConcurrentHashMap.newKeySet();
    boolean isStopped = false;
    List<CompletableFuture<Outcome>> results = new ArrayList<>();
    Iterator<CompletableFuture<Routed>> routes =
        deliveries.stream()
            .map(delivery -> former.whileUnchanged(all -> records.route(delivery, all)))
            .gather(Gatherers.windowFixed(ROUTED_AHEAD_MAX))
            .flatMap(List::stream)
            .iterator();
    for (Delivery delivery : deliveries) {
      Routed routed = await(routes.next());
      // If a route has resumed meanwhile, this record would overtake those that it has stopped.
      if (!waiting.admits(position(delivery)) || (isStopped && !rules.equals(rules()))) {
        break;
      }
      isStopped |= routed.targets().stoppedCount() > 0;
      var progress = new RouteTargets.Progress(waiting.served(position(delivery)), fullQueues);
      routed.targets().setProgress(progress);
      results.add(records.publish(delivery, routed, progress.servedTopics()));
      if (routed.targets().storedCount() > GatewayLimits.COPIES_MAX) {
        await(Futures.ended(results.getLast())); // Bounds the copies in memory.
      }
    }
    settle(deliveries, results);
  }

  /** The records without a result return to the queue. */
  private void settle(List<Delivery> deliveries, List<CompletableFuture<Outcome>> results)
      throws InterruptedException {
    var settled = SettleRequest.newBuilder().setQueue(queue);
    GatewayException failure = null;
    String obstacle = "";
    boolean hasAdvanced = false;
    for (int i = 0; i < deliveries.size(); i++) {
      Delivery delivery = deliveries.get(i);
      if (i >= results.size()) {
        settled.addSettlements(settlement(delivery, Settlement.Action.RETURN));
        continue;
      }
      try {
        Outcome outcome = await(results.get(i));
        settled.addSettlements(outcome.settlement());
        if (outcome.obstacle() == null) {
          waiting.remove(position(delivery));
          hasAdvanced = true;
        } else {
          hasAdvanced |= waiting.put(position(delivery), outcome.served());
          obstacle = obstacle.isEmpty() ? outcome.obstacle() : obstacle;
        }
      } catch (GatewayException e) {
        settled.addSettlements(settlement(delivery, Settlement.Action.NACK));
        failure = e;
      }
    }
    var _ = node.dispatcher().drops().flush();
    await(node.broker().queues().settle(node.own(), settled.build()));
    if (failure != null) {
      throw failure;
    }
    pauseMillis = hasAdvanced ? 0 : PAUSE.next(pauseMillis);
    // Another partition's records may still wait.
    if (!obstacle.isEmpty() || System.nanoTime() - reportedNanos > 2 * REPORT_INTERVAL_NANOS) {
      report(obstacle);
    }
  }

  /** Changes whenever a stopped route may have resumed. */
  private List<Object> rules() {
    return List.of(node.routes().catalog().version(), node.broker().view().security());
  }

  /** The queue leases the records that are due in the order of their offsets. */
  private static List<Delivery> inOrder(List<Delivery> deliveries) {
    return deliveries.stream()
        .sorted(Comparator.comparingLong(StoredMessages::scheduledMillis))
        .toList();
  }
}
