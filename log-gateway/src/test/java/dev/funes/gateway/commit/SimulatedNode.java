package dev.funes.gateway.commit;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.Message;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.PeerClient;
import dev.funes.broker.RequestContext;
import dev.funes.broker.quota.BrokerLimits;
import dev.funes.broker.transaction.CoordinatorNode;
import dev.funes.broker.transaction.CoordinatorNode.Group;
import dev.funes.broker.transaction.TransactionCoordinator;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.Scheduler;
import dev.funes.concurrent.TaskClock;
import dev.funes.proto.v1.AbortTransactionRequest;
import dev.funes.proto.v1.CloseSlotsRequest;
import dev.funes.proto.v1.EndTransactionRequest;
import dev.funes.proto.v1.EndTransactionResponse;
import dev.funes.proto.v1.EnlistRequest;
import dev.funes.proto.v1.ExtendTransactionRequest;
import dev.funes.proto.v1.InitTransactionsRequest;
import dev.funes.proto.v1.InitTransactionsResponse;
import dev.funes.proto.v1.ProducerEpoch;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.StageSettlementsRequest;
import dev.funes.security.Principal;
import dev.funes.time.ClusterTime;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One run of a node, with the real coordinator and the real pool of ids. Everything that it does
 * passes through its clock, so nothing happens after a crash.
 */
final class SimulatedNode implements CoordinatorNode, CommitNode, TaskClock, Executor {
  static final RequestContext CLIENT = new RequestContext(Principal.ANONYMOUS, null, false, false);

  private static final int TIMEOUT_MILLIS_MAX = 3_600_000;

  final TransactionCoordinator coordinator;
  final TransactionalIds ids;
  final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  final SimulatedParticipants participants;

  /** The producers for which a decision may be stored, and no response has said whether it is. */
  final Set<ProducerEpoch> unanswered = new HashSet<>();

  boolean isAlive = true;

  private final SimulatedCluster cluster;
  private final NodeId self;
  private final Scheduler timer;

  SimulatedNode(SimulatedCluster cluster, NodeId self) {
    this.cluster = cluster;
    this.self = self;
    this.timer = new Scheduler(cluster.clock);
    this.participants = new SimulatedParticipants(cluster, this);
    int bytes = 1 << 20;
    this.coordinator =
        new TransactionCoordinator(
            this,
            timer,
            participants::closeQueueSlot,
            new BrokerLimits(bytes, bytes, bytes, 1, bytes, bytes, TIMEOUT_MILLIS_MAX),
            meters);
    this.ids = new TransactionalIds(this);
    coordinator.start();
  }

  void crash() {
    isAlive = false;
    timer.shutdownNow();
  }

  @Override
  public long nanos() {
    return cluster.clock.nanos();
  }

  @Override
  public Scheduler.Task schedule(long delayNanos, Runnable task) {
    return cluster.clock.schedule(
        delayNanos,
        () -> {
          if (isAlive) {
            task.run();
          }
        });
  }

  @Override
  public int jitter(int bound) {
    return cluster.clock.jitter(bound);
  }

  /** Tasks overtake each other, as on a pool of threads. */
  @Override
  public void execute(Runnable task) {
    schedule(jitter(cluster.fails(0.01) ? 200_000_000 : 200_000), task);
  }

  @Override
  public NodeId self() {
    return self;
  }

  @Override
  public Executor executor() {
    return this;
  }

  @Override
  public TaskClock clock() {
    return this;
  }

  @Override
  public Scheduler timer() {
    return timer;
  }

  @Override
  public ClusterTime time() {
    return cluster.time;
  }

  @Override
  public ClusterView view() {
    return cluster.view;
  }

  @Override
  public CompletableFuture<ClusterView> syncedView() {
    return completedFuture(view());
  }

  @Override
  public CompletableFuture<ClusterView> syncedViewOrStale() {
    return syncedView();
  }

  @Override
  public Optional<String> queueName(long queueId) {
    return Optional.empty();
  }

  @Override
  public List<Group> groups() {
    return cluster.groups.stream().<Group>map(group -> group.on(self)).toList();
  }

  @Override
  public SimulatedRaftGroup.Replica group(RaftGroupId id) {
    return cluster.group(id).on(self);
  }

  @Override
  public NodeId leader(RaftGroupId id) {
    return group(id).knownLeader;
  }

  @Override
  public <T> CompletableFuture<T> route(
      RaftGroupId id,
      boolean forwarded,
      Supplier<CompletableFuture<T>> here,
      Function<NodeId, CompletableFuture<T>> there) {
    NodeId leader = leader(id);
    if (self.equals(leader)) {
      return here.get();
    } else if (leader == null || forwarded) {
      throw new BrokerException(BrokerErrors.notLeader(placement(), leader));
    }
    return there.apply(leader);
  }

  @Override
  public <R extends Message> CompletableFuture<R> call(
      NodeId node, Message request, Class<R> response, int millisMax) {
    return send(node, request, millisMax, BrokerErrors::unavailable).thenApply(response::cast);
  }

  @Override
  public <R extends Message> CompletableFuture<R> read(
      RequestContext client, NodeId node, Message request, Class<R> response) {
    return call(node, request, response, PeerClient.CALL_MILLIS_MAX);
  }

  @Override
  public <R extends Message> CompletableFuture<R> write(
      RequestContext client, NodeId node, Message request, Class<R> response) {
    return send(node, request, PeerClient.CALL_MILLIS_MAX, BrokerErrors::unknownOutcome)
        .thenApply(response::cast);
  }

  private CompletableFuture<?> send(
      NodeId node, Message request, int millisMax, Function<String, BrokerError> noResponse) {
    cluster.calls.merge(request.getClass().getSimpleName(), 1, Integer::sum);
    return cluster.call(this, node, millisMax, noResponse, callee -> callee.serve(request));
  }

  private CompletableFuture<?> serve(Message message) {
    RequestContext forwarded = CLIENT.withoutForwarding();
    return switch (message) {
      case EnlistRequest request -> coordinator.enlist(request);
      case CloseSlotsRequest request -> coordinator.closeSlots(request);
      case ExtendTransactionRequest request -> coordinator.extend(request);
      case InitTransactionsRequest request -> coordinator.operations().init(forwarded, request);
      case EndTransactionRequest request -> coordinator.operations().end(forwarded, request);
      case AbortTransactionRequest request -> coordinator.operations().abort(forwarded, request);
      default -> throw new IllegalArgumentException(message.getClass().getName());
    };
  }

  @Override
  public boolean hasTopic(long topicId) {
    return view().topic(topicId) != null;
  }

  @Override
  public int transactionTimeoutMillisMax() {
    return TIMEOUT_MILLIS_MAX;
  }

  @Override
  public boolean coordinates(String transactionalId) {
    return coordinator.operations().coordinates(transactionalId);
  }

  @Override
  public CompletableFuture<InitTransactionsResponse> init(InitTransactionsRequest request) {
    return coordinator.operations().init(CLIENT, request);
  }

  @Override
  public CompletableFuture<SettleResponse> stage(StageSettlementsRequest request) {
    return participants.stageSettlement(request);
  }

  @Override
  public CompletableFuture<?> extend(ExtendTransactionRequest request) {
    return coordinator.operations().extend(request);
  }

  @Override
  public CompletableFuture<EndTransactionResponse> end(EndTransactionRequest request) {
    return coordinator
        .operations()
        .end(CLIENT, request)
        .whenComplete((_, failure) -> {
          ErrorCode code = failure == null ? null : BrokerErrors.from(failure).code();
          if (code == ErrorCode.UNKNOWN_OUTCOME) {
            unanswered.add(request.getProducer());
          } else if (code == null || code == ErrorCode.TRANSACTION_ABORTED) {
            unanswered.remove(request.getProducer());
          }
        });
  }
}
