package dev.funes.broker.transaction;

import dev.funes.broker.Capacity;
import dev.funes.broker.TransactionApi;
import dev.funes.broker.TransactionEnlister;
import dev.funes.broker.TransactionPeerApi;
import dev.funes.broker.quota.BrokerLimits;
import dev.funes.concurrent.Scheduler;
import dev.funes.proto.v1.CloseSlotsRequest;
import dev.funes.proto.v1.CloseSlotsResponse;
import dev.funes.proto.v1.EnlistRequest;
import dev.funes.proto.v1.EnlistResponse;
import dev.funes.proto.v1.ExtendTransactionRequest;
import dev.funes.proto.v1.ExtendTransactionResponse;
import dev.funes.proto.v1.ListRaftGroupTransactionsRequest;
import dev.funes.proto.v1.ListTransactionsResponse;
import dev.funes.transaction.TransactionLimits;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.CompletableFuture;

/** The transaction coordinator of a node. It owns the driver's thread. Thread-safe. */
public final class TransactionCoordinator implements TransactionPeerApi, AutoCloseable {
  private final Scheduler thread;
  private final SlotClosing slots;
  private final DecisionDeliveries deliveries;
  private final TransactionEnlistments enlistments;
  private final TransactionListing listing;
  private final TransactionOperations operations;
  private final TransactionDriver driver;

  /**
   * @param thread runs the driver, and is closed with the coordinator
   */
  public TransactionCoordinator(
      CoordinatorNode node,
      Scheduler thread,
      QueueSlots queues,
      BrokerLimits limits,
      MeterRegistry registry) {
    this.thread = thread;
    LeaderCalls calls = new LeaderCalls(node);
    TransactionMeters meters = new TransactionMeters(registry);
    this.slots = new SlotClosing(node, calls, queues);
    this.deliveries = new DecisionDeliveries(node, slots, meters);
    TransactionTransitions transitions = new TransactionTransitions(node, deliveries);
    this.enlistments = new TransactionEnlistments(calls, transitions);
    this.listing = new TransactionListing(node, calls, deliveries);
    this.operations = new TransactionOperations(node, calls, transitions, listing, limits);
    this.driver = new TransactionDriver(node, deliveries, meters);
    Capacity.TRANSACTIONAL_IDS.register(
        registry,
        TransactionLimits.IDS_MAX,
        () -> node.groups().stream().mapToInt(group -> group.rows().idCount()).max().orElse(0));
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
