package dev.funes.broker.queue;

import dev.funes.broker.BrokerConnection;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.QueuePeerApi;
import dev.funes.broker.QueueSession;
import dev.funes.broker.QueueSink;
import dev.funes.broker.Retry;
import dev.funes.concurrent.Futures;
import dev.funes.concurrent.SerialExecutor;
import dev.funes.proto.v1.ConsumerDetails;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.LeaseRecordsRequest;
import dev.funes.proto.v1.LeaseRecordsResponse;
import dev.funes.proto.v1.OpenConsumer;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueParts;
import dev.funes.proto.v1.ReceiveRequest;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** A {@link QueueSession}. Its state belongs to a serial executor. */
final class LiveQueueSession implements QueueSession, SessionHolder {
  /** After this many tasks, the session yields its thread to other work. */
  private static final int TURN_TASKS_MAX = 256;

  private final BrokerConnection connection;
  private final OpenConsumer open;
  private final long openedMillis;
  private final QueueSink sink;
  private final FetchBudget budget;
  private final QueuePeerApi leaders;
  private final IntFunction<RosterRenewer> renewers;
  private final Retry retry;
  private final Executor executor;
  private final SessionIsolation isolation;
  private final CreditPump pump;
  private final CompletableFuture<BrokerError> ended = new CompletableFuture<>();

  /** By Raft group. That of partition 0 comes first, and decides on exclusive use. */
  private final SequencedMap<Integer, LeaderLink> links = new LinkedHashMap<>();

  private final Map<Integer, Long> received;
  private CompletableFuture<?> retiredLinks = CompletableFuture.completedFuture(null);
  private ConsumerDetails details;
  private boolean started;
  private volatile QueueLayout layout;
  private boolean subscribed;
  private boolean reportsFailure;
  private CompletableFuture<?> lastReceive = CompletableFuture.completedFuture(null);

  /** What all sessions of a node share. */
  record Shared(QueuePeerApi leaders, Retry retry, Executor threads, InstantSource clock) {}

  LiveQueueSession(
      Shared shared,
      IntFunction<RosterRenewer> renewers,
      BrokerConnection connection,
      QueueLayout layout,
      OpenConsumer open,
      QueueSink sink,
      FetchBudget budget) {
    this.connection = connection;
    this.open = open;
    this.details = SessionDetails.of(connection, open, sink.details());
    this.renewers = renewers;
    this.received = new HashMap<>(open.getReceivedMap());
    this.openedMillis = shared.clock().millis();
    this.layout = layout;
    this.sink = sink;
    this.budget = budget.of(sink.isSpooled());
    this.leaders = shared.leaders();
    this.retry = shared.retry();
    this.executor =
        new SerialExecutor(
            "queue consumer",
            shared.threads(),
            TURN_TASKS_MAX,
            failure -> rejected(BrokerErrors.fromReported(failure)));
    this.isolation = new SessionIsolation(links.values(), retry, executor);
    this.pump = new CreditPump(sink, this.budget, isolation, retry, executor);
  }

  /** Registers the holder. The session has ended if the result fails. */
  CompletableFuture<QueueSession> start(boolean subscribe) {
    return serially(
            () -> {
              subscribed = subscribe;
              var _ = link(layout.partsOf(0));
              return retry.idempotent(() ->
                  whileOpen(() -> {
                    adopt(layout);
                    return link(layout.partsOf(0)).attach();
                  }));
            })
        .handleAsync(
            (_, failure) -> {
              if (failure != null || ended.isDone()) {
                BrokerError error = failure == null ? ended.join() : BrokerErrors.from(failure);
                // An earlier stream's leases stay, because the holder may still resume.
                subscribed = false;
                var _ = end(error, LeaderLink::detach);
                throw new BrokerException(error);
              }
              reportsFailure = true;
              started = true;
              linkAll();
              return this;
            },
            executor);
  }

  /** Runs the action once the session has ended. */
  void whenEnded(Runnable action) {
    var _ = ended.thenRun(action);
  }

  /** Adopts changed settings, and added or moved partitions. */
  void update(QueueLayout current) {
    executor.execute(() -> {
      boolean grown = current.partitionCount() > layout.partitionCount();
      if (grown || current.partitionCount() == layout.partitionCount()) {
        adopt(current);
      }
      if (grown && reportsFailure) {
        linkAll();
      }
      refreshDetails(); // The queue's settings determine the consumer timeout.
    });
  }

  @Override
  public void detailsChanged() {
    executor.execute(this::refreshDetails);
  }

  /** The leaders learn of a change with the next renewal. */
  private void refreshDetails() {
    ConsumerDetails current = SessionDetails.of(connection, open, sink.details());
    if (!current.equals(details)) {
      details = current;
      links.values().forEach(LeaderLink::keepAlive);
    }
  }

  /** After a move, the holder registers with all leaders again, as after an election. */
  private void adopt(QueueLayout given) {
    long linkedEpoch = layout.moveEpoch();
    layout = given.current();
    if (layout.moveEpoch() > linkedEpoch) {
      retireLinks();
      links.clear();
      var _ = link(layout.partsOf(0));
      if (started) {
        linkAll();
      }
    }
  }

  private void retireLinks() {
    List<CompletableFuture<?>> leasing = new ArrayList<>(List.of(retiredLinks));
    links.values().forEach(link -> leasing.add(link.retire()));
    retiredLinks = Futures.allEnded(leasing);
  }

  /** Ends the session, releases its leases and notifies the sink. Any thread may call it. */
  void fail(BrokerError error) {
    executor.execute(() -> rejected(error));
  }

  @Override
  public Queue queue() {
    return layout.queue();
  }

  @Override
  public void grant(int records) {
    if (records < 0) {
      throw new IllegalArgumentException("records must be 0 or more, was " + records);
    }
    executor.execute(() -> pump.grant(subscribed ? records : 0));
  }

  @Override
  public CompletableFuture<Integer> withdraw() {
    return serially(pump::withdraw);
  }

  @Override
  public void onReady() {
    executor.execute(pump::pump);
  }

  @Override
  public CompletableFuture<List<Delivery>> receive(int recordsMax) {
    return receive(ReceiveRequest.newBuilder().setRecordsMax(recordsMax).build());
  }

  @Override
  public CompletableFuture<List<Delivery>> receive(ReceiveRequest request) {
    QueueRequests.check(request);
    return serially(() -> {
      ReceiveOperation receive =
          new ReceiveOperation(layout, known(request), this::leaseOnce, budget.buffered(), retry);
      CompletableFuture<List<Delivery>> result =
          lastReceive
              .thenComposeAsync(_ -> pump.suspend(), executor)
              .thenCompose(
                  _ -> budget.spend(request, bytes -> isolation.receive(() -> receive.now(bytes))))
              .whenCompleteAsync((_, _) -> pump.resume(), executor);
      lastReceive = result.handle((_, _) -> null);
      // A later task of the executor, so that the listener takes over the records first.
      var _ = lastReceive.thenRunAsync(receive::releaseMemory, executor);
      return result;
    });
  }

  @Override
  public CompletableFuture<Boolean> awaitAvailable(List<Integer> partitions, long waitMillis) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    var _ =
        whileOpen(
                () -> {
                  ReceiveRequest request =
                      known(ReceiveRequest.newBuilder().addAllPartitions(partitions).build());
                  CompletableFuture<Boolean> waiting =
                      new ReceiveOperation(
                              layout,
                              request,
                              call -> isolation.watch(link(call.getParts()), call.toBuilder()),
                              budget.buffered(),
                              retry)
                          .available(Math.clamp(waitMillis, 0, QueueRequests.WAIT_MILLIS_MAX));
                  var _ = result.whenComplete((_, _) -> Futures.cancel(waiting));
                  return waiting;
                })
            .whenComplete(Futures.into(result));
    return result;
  }

  @Override
  public CompletableFuture<Void> unsubscribe() {
    return serially(
            () -> {
              subscribed = false;
              return pump.withdraw();
            })
        .thenComposeAsync(
            _ -> {
              reportsFailure = false;
              return onEveryLink(link -> whileOpen(link::interrupt));
            },
            executor);
  }

  @Override
  public CompletableFuture<Void> leave() {
    return serially(() -> end(closed(), LeaderLink::leave));
  }

  @Override
  public void detach() {
    var _ = serially(() -> end(closed(), LeaderLink::detach));
  }

  @Override
  public OpenConsumer open() {
    return open;
  }

  @Override
  public ConsumerDetails details() {
    return details;
  }

  @Override
  public QueueLayout layout() {
    return layout;
  }

  @Override
  public long openedMillis() {
    return openedMillis;
  }

  @Override
  public boolean isSubscribed() {
    return subscribed;
  }

  @Override
  public void rejected(BrokerError error) {
    if (ended.isDone()) {
      return;
    }
    // The leases of a replaced session belong to its successor, which may not have attached yet.
    boolean releases =
        error.code() != ErrorCode.MEMBER_REPLACED && error.code() != ErrorCode.UNKNOWN_QUEUE;
    var _ = end(error, releases ? LeaderLink::leave : _ -> CompletableFuture.completedFuture(null));
    if (reportsFailure) {
      sink.fail(error);
    }
  }

  private CompletableFuture<Void> end(
      BrokerError reason, Function<LeaderLink, CompletableFuture<Void>> lastCall) {
    if (!ended.complete(reason)) {
      return CompletableFuture.completedFuture(null);
    }
    pump.stop();
    retireLinks();
    return onEveryLink(link -> serially(() -> lastCall.apply(link)));
  }

  /** Never fails: on an unreachable leader, the holder times out. */
  private CompletableFuture<Void> onEveryLink(Function<LeaderLink, CompletableFuture<Void>> call) {
    QueueLayout linked = layout;
    Retry untilMoved = retry.until(linked::isOutdated);
    return Futures.allEnded(
            links.values().stream()
                .map(link -> untilMoved.idempotent(() -> call.apply(link)))
                .toList())
        .thenCompose(_ ->
            linked.isOutdated()
                ? serially(() -> {
                  adopt(layout);
                  return onEveryLink(call);
                })
                : CompletableFuture.completedFuture(null));
  }

  private CompletableFuture<LeaseRecordsResponse> leaseOnce(LeaseRecordsRequest request) {
    return whileOpen(() -> link(request.getParts()).attach())
        .thenCompose(
            _ -> whileOpen(() -> isolation.lease(link(request.getParts()), request.toBuilder())));
  }

  private void linkAll() {
    layout.parts().forEach(this::link);
    pump.pump();
  }

  /** Throws a {@link BrokerException} if a partition has moved since the parts were chosen. */
  private LeaderLink link(QueueParts parts) {
    if (parts.getMoveEpoch() > layout.moveEpoch()) {
      adopt(layout);
    }
    if (parts.getMoveEpoch() != layout.moveEpoch()) {
      throw new BrokerException(BrokerErrors.PARTITION_MOVING);
    }
    return links.computeIfAbsent(
        parts.getRaftGroup(),
        _ -> {
          LeaderLink link =
              new LeaderLink(
                  this,
                  parts,
                  leaders,
                  renewers.apply(parts.getRaftGroup()),
                  executor,
                  received,
                  retiredLinks);
          if (ended.isDone()) {
            var _ = link.retire(); // It only carries the last call after a move.
          }
          link.keepAlive();
          pump.add(link);
          return link;
        });
  }

  /** A partition that was just added may be missing from the layout, but not from its leader. */
  private ReceiveRequest known(ReceiveRequest request) {
    for (int partition : request.getPartitionsList()) {
      if (partition < 0) {
        throw new BrokerException(
            BrokerErrors.unknownPartition(queue().getTopic(), partition, layout.partitionCount()));
      }
    }
    return request;
  }

  private <T> CompletableFuture<T> whileOpen(Supplier<CompletableFuture<T>> operation) {
    return serially(() ->
        ended.isDone()
            ? CompletableFuture.failedFuture(new BrokerException(ended.join()))
            : operation.get());
  }

  private <T> CompletableFuture<T> serially(Supplier<CompletableFuture<T>> operation) {
    return CompletableFuture.completedFuture(operation).thenComposeAsync(Supplier::get, executor);
  }

  private static BrokerError closed() {
    return BrokerErrors.of(ErrorCode.UNKNOWN_MEMBER, "the consumer has left the queue");
  }
}
