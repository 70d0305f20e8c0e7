package dev.funes.broker.transaction;

import dev.funes.broker.Capacity;
import dev.funes.broker.PeerClient;
import dev.funes.broker.TransactionApi;
import dev.funes.broker.TransactionEnlister;
import dev.funes.broker.TransactionPeerApi;
import dev.funes.broker.quota.BrokerLimits;
import dev.funes.broker.routing.Routing;
import dev.funes.concurrent.Scheduler;
import dev.funes.proto.v1.CloseSlotsRequest;
import dev.funes.proto.v1.CloseSlotsResponse;
import dev.funes.proto.v1.EnlistRequest;
import dev.funes.proto.v1.EnlistResponse;
import dev.funes.proto.v1.ExtendTransactionRequest;
import dev.funes.proto.v1.ExtendTransactionResponse;
import dev.funes.proto.v1.ListRaftGroupTransactionsRequest;
import dev.funes.proto.v1.ListTransactionsResponse;
import dev.funes.replication.node.Replica;
import dev.funes.time.ClusterTime;
import dev.funes.transaction.TransactionLimits;
import dev.funes.transaction.TransactionRows;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The transaction coordinator of a node. It owns the driver's thread. Thread-safe. */
public final class TransactionCoordinator implements TransactionPeerApi, AutoCloseable {
  private final Scheduler thread = new Scheduler("funes-transactions");
  private final SlotClosing slots;
  private final DecisionDeliveries deliveries;
  private final TransactionEnlistments enlistments;
  private final TransactionListing listing;
  private final TransactionOperations operations;
  private final TransactionDriver driver;

  /**
   * @param peers makes calls with the identity of this node
   * @param executor for work that never blocks
   */
  public TransactionCoordinator(
      Routing routing,
      PeerClient peers,
      QueueSlots queues,
      BrokerLimits limits,
      MeterRegistry registry,
      ClusterTime clock,
      Executor executor) {
    Replica replica = routing.replica();
    LeaderCalls calls = new LeaderCalls(routing, peers);
    TransactionMeters meters = new TransactionMeters(registry);
    this.slots = new SlotClosing(routing, calls, queues, executor);
    this.deliveries = new DecisionDeliveries(slots, meters, executor);
    TransactionTransitions transitions =
        new TransactionTransitions(replica::placement, deliveries, executor);
    this.enlistments = new TransactionEnlistments(calls, routing.barriers(), transitions);
    this.listing = new TransactionListing(routing, calls, deliveries, clock);
    this.operations = new TransactionOperations(routing, calls, transitions, listing, limits);
    this.driver = new TransactionDriver(replica, deliveries, meters, clock);
    Capacity.TRANSACTIONAL_IDS.register(
        registry,
        TransactionLimits.IDS_MAX,
        () ->
            replica.dataGroups().stream()
                .mapToInt(group -> new TransactionRows(group.state().rows()).idCount())
                .max()
                .orElse(0));
  }

  public void start() {
    thread.every("drive transactions", driver::pauseMillis, driver);
  }

  /** The operations, without authorization. */
  public TransactionApi operations() {
    return operations;
  }

  public TransactionEnlister enlister() {
    return enlistments;
  }

  @Override
  public CompletableFuture<EnlistResponse> enlist(EnlistRequest request) {
    return enlistments.receive(request);
  }

  @Override
  public CompletableFuture<ExtendTransactionResponse> extend(ExtendTransactionRequest request) {
    return operations.extendHere(request);
  }

  @Override
  public CompletableFuture<CloseSlotsResponse> closeSlots(CloseSlotsRequest request) {
    return slots.receive(request);
  }

  @Override
  public CompletableFuture<ListTransactionsResponse> list(
      ListRaftGroupTransactionsRequest request) {
    return listing.receive(request);
  }

  @Override
  public void close() {
    deliveries.close();
    thread.close(); // Waits for the current round, which uses the broker's executor.
  }
}
