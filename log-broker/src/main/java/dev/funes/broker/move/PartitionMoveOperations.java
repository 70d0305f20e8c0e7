package dev.funes.broker.move;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.PartitionLoads;
import dev.funes.broker.PartitionLoads.Load;
import dev.funes.broker.PartitionMoveApi;
import dev.funes.broker.QueueLookup;
import dev.funes.broker.RequestContext;
import dev.funes.broker.routing.Routing;
import dev.funes.broker.routing.TopicResolver;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.PartitionMove;
import dev.funes.cluster.PartitionMove.Phase;
import dev.funes.cluster.PartitionMoves;
import dev.funes.cluster.RaftGroupGrowth;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicName;
import dev.funes.proto.v1.BalancePartitionsRequest;
import dev.funes.proto.v1.CancelPartitionMovesRequest;
import dev.funes.proto.v1.PartitionDestination;
import dev.funes.proto.v1.PartitionMoveStatus;
import dev.funes.proto.v1.StartPartitionMovesRequest;
import dev.funes.replication.metadata.MoveMetadataCommand;
import dev.funes.replication.metadata.MoveMetadataCommand.Destination;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Implements {@link PartitionMoveApi} on the node that the client is connected to. Thread-safe. */
public final class PartitionMoveOperations implements PartitionMoveApi {
  private final Routing routing;
  private final PartitionMover mover;
  private final PartitionLoads loads;
  private final QueueLookup queues;
  private final MoveStatuses statuses;

  public PartitionMoveOperations(
      Routing routing, PartitionMover mover, PartitionLoads loads, QueueLookup queues) {
    this.routing = routing;
    this.mover = mover;
    this.loads = loads;
    this.queues = queues;
    this.statuses = new MoveStatuses(routing.replica(), mover, loads);
  }

  @Override
  public CompletableFuture<List<PartitionMoveStatus>> start(
      RequestContext context, StartPartitionMovesRequest request) {
    requireRate(request.getBytesPerSecond());
    requireCount("moves", request.getMovesCount());
    return routing
        .barriers()
        .view()
        .thenCompose(view -> start(view, destinations(view, request), request.getBytesPerSecond()));
  }

  @Override
  public CompletableFuture<List<PartitionMoveStatus>> list(RequestContext context) {
    return routing.barriers().view().thenCompose(statuses::unfinished);
  }

  @Override
  public CompletableFuture<List<PartitionMoveStatus>> cancel(
      RequestContext context, CancelPartitionMovesRequest request) {
    if (request.getAll() && request.getPartitionsCount() > 0) {
      throw invalid("partitions", "partitions must be empty if all is set");
    }
    requireCount("partitions", request.getPartitionsCount());
    return routing.barriers().view().thenCompose(view -> cancel(view, request));
  }

  @Override
  public CompletableFuture<List<PartitionMoveStatus>> balance(
      RequestContext context, BalancePartitionsRequest request) {
    requireRate(request.getBytesPerSecond());
    int assumed = request.getAssumedRaftGroups();
    if (assumed != 0 && !request.getDryRun()) {
      throw invalid("assumed_raft_groups", "assumed_raft_groups requires dry_run");
    }
    if (assumed < 0 || assumed > RaftGroupGrowth.RAFT_GROUPS_MAX) {
      throw invalid(
          "assumed_raft_groups",
          "assumed_raft_groups must be 0 to %d, was %d"
              .formatted(RaftGroupGrowth.RAFT_GROUPS_MAX, assumed));
    }
    return routing
        .barriers()
        .view()
        .thenAccept(PartitionMoveOperations::requireNoMoves)
        .thenCompose(_ -> loads.measure())
        .thenCompose(measured ->
            routing.barriers().view().thenCompose(view -> balance(view, measured, request)));
  }

  private CompletableFuture<List<PartitionMoveStatus>> balance(
      ClusterView view, Map<PartitionId, Load> measured, BalancePartitionsRequest request) {
    requireNoMoves(view);
    List<Destination> plan =
        MovePlanner.plan(
            PlannedPartition.allOf(view, measured, queues),
            Math.max(view.placement().readyRaftGroupCount(), request.getAssumedRaftGroups()));
    if (!request.getDryRun()) {
      return start(view, plan, request.getBytesPerSecond());
    }
    return completedFuture(
        statuses.of(view, moves(view, plan, request.getBytesPerSecond())).stream()
            .map(move -> move.toBuilder().clearPhase().build())
            .toList());
  }

  private CompletableFuture<List<PartitionMoveStatus>> start(
      ClusterView view, List<Destination> wanted, long bytesPerSecond) {
    return wanted.isEmpty()
        ? completedFuture(List.of())
        : decide(new MoveMetadataCommand.Start(wanted, bytesPerSecond))
            .thenApply(_ -> statuses.of(view, moves(view, wanted, bytesPerSecond)));
  }

  private CompletableFuture<List<PartitionMoveStatus>> cancel(
      ClusterView view, CancelPartitionMovesRequest request) {
    Set<PartitionId> named =
        request.getPartitionsList().stream()
            .map(each -> partition(view, each.getTopic(), each.getPartition()))
            .collect(Collectors.toSet());
    List<PartitionMove> open =
        view.placement().moves().all().stream()
            .filter(move -> !move.isDecided())
            .filter(move -> request.getAll() || named.contains(move.partition()))
            .toList();
    if (open.isEmpty()) {
      return completedFuture(List.of());
    }
    return decide(new MoveMetadataCommand.Cancel(List.copyOf(named)))
        .thenApply(after ->
            statuses.of(
                view,
                open.stream()
                    .filter(
                        move -> after.placement().raftGroupOf(move.partition()).equals(move.from()))
                    .map(move -> move.with(Phase.CANCELLED, move.attempt()))
                    .toList()));
  }

  /** Returns a view that has the change. */
  private CompletableFuture<ClusterView> decide(MoveMetadataCommand command) {
    return mover
        .decide(command)
        .thenCompose(_ ->
            routing
                .barriers()
                .view()
                .exceptionally(failure -> {
                  throw new BrokerException(
                      BrokerErrors.unknownOutcome(BrokerErrors.from(failure).message()));
                }));
  }

  /** The moves that take partitions to their destinations, including those that exist already. */
  private static List<PartitionMove> moves(
      ClusterView view, List<Destination> wanted, long bytesPerSecond) {
    Map<PartitionId, PartitionMove> known =
        view.placement().moves().all().stream()
            .filter(move -> !move.isDecided())
            .collect(Collectors.toMap(PartitionMove::partition, move -> move));
    List<PartitionMove> moves = new ArrayList<>();
    for (Destination each : wanted) {
      RaftGroupId from = view.placement().raftGroupOf(each.partition());
      if (!from.equals(each.to())) {
        moves.add(
            known.getOrDefault(
                each.partition(),
                new PartitionMove(
                    each.partition(), from, each.to(), Phase.WAITING, 0, bytesPerSecond)));
      }
    }
    return moves;
  }

  private static List<Destination> destinations(
      ClusterView view, StartPartitionMovesRequest request) {
    int count = view.placement().readyRaftGroupCount();
    Set<PartitionId> seen = new HashSet<>();
    List<Destination> destinations = new ArrayList<>();
    for (PartitionDestination each : request.getMovesList()) {
      PartitionId id = partition(view, each.getTopic(), each.getPartition());
      if (each.getToRaftGroup() < 1 || each.getToRaftGroup() > count) {
        throw invalid(
            "to_raft_group",
            "to_raft_group must be 1 to %d, was %d".formatted(count, each.getToRaftGroup()));
      }
      if (!seen.add(id)) {
        throw invalid(
            "moves", "%s:%d is listed twice".formatted(each.getTopic(), each.getPartition()));
      }
      destinations.add(new Destination(id, new RaftGroupId(each.getToRaftGroup())));
    }
    return destinations;
  }

  private static PartitionId partition(ClusterView view, String name, int partition) {
    String problem = TopicName.problem(name);
    if (problem != null) {
      throw invalid("topic", problem);
    }
    Topic topic = view.topic(name);
    if (topic == null) {
      throw new BrokerException(BrokerErrors.unknownTopic(name));
    }
    return TopicResolver.partition(topic, partition);
  }

  private static void requireNoMoves(ClusterView view) {
    int count = view.placement().moves().all().size();
    if (count > 0) {
      throw invalid(
          "moves",
          "%s not finished; wait, or cancel with 'funes cluster balance --partitions --stop'"
              .formatted(count == 1 ? "1 partition move has" : count + " partition moves have"));
    }
  }

  private static void requireRate(long bytesPerSecond) {
    if (bytesPerSecond < 0) {
      throw invalid(
          "bytes_per_second", "bytes_per_second must be 0 or more, was " + bytesPerSecond);
    }
  }

  private static void requireCount(String field, int count) {
    if (count > PartitionMoves.MOVES_MAX) {
      String message =
          "%s must have at most %d entries, had %d"
              .formatted(field, PartitionMoves.MOVES_MAX, count);
      throw new BrokerException(
          BrokerErrors.invalid(field, message).withLimit(PartitionMoves.MOVES_MAX));
    }
  }

  private static BrokerException invalid(String field, String message) {
    return new BrokerException(BrokerErrors.invalid(field, message));
  }
}
