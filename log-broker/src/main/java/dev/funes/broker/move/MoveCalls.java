package dev.funes.broker.move;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.PeerClient;
import dev.funes.broker.Retry;
import dev.funes.broker.routing.OutcomeMapping;
import dev.funes.broker.routing.Routing;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.ApplyMoveStepRequest;
import dev.funes.proto.v1.ApplyMoveStepResponse;
import dev.funes.proto.v1.DecideMoveRequest;
import dev.funes.proto.v1.DecideMoveResponse;
import dev.funes.proto.v1.ReportMoveRequest;
import dev.funes.proto.v1.ReportMoveResponse;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.MoveCommand;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.metadata.MoveMetadataCommand;
import dev.funes.replication.node.Replica;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Takes the commands of moves to the leaders of their Raft groups. Thread-safe. */
final class MoveCalls implements AutoCloseable {
  /** While a partition is sealed, a new attempt is better than a long wait. */
  static final int URGENT_MILLIS_MAX = 1_500;

  static final int CALL_MILLIS_MAX = 10_000;

  private final Routing routing;
  private final Replica replica;
  private final PeerClient peers;
  private final Retry retry = Retry.forMillis(URGENT_MILLIS_MAX).until(() -> this.closed);
  private volatile boolean closed;

  /** It closes the connections. */
  MoveCalls(Routing routing, PeerClient peers) {
    this.routing = routing;
    this.replica = routing.replica();
    this.peers = peers;
  }

  /** See {@link MoveNode#apply}. */
  long apply(RaftGroupId group, MoveCommand step, long plannedBytes, int millisMax) {
    // A copy also for a local leader, because the bytes may be those of a mapped segment.
    var request =
        ApplyMoveStepRequest.newBuilder()
            .setRaftGroup(group.value())
            .setEntry(UnsafeByteOperations.unsafeWrap(new DataEntry(0, List.of(step)).encode()))
            .setPlannedBytes(plannedBytes)
            .build();
    return await(
            retry.nonIdempotent(() ->
                routing
                    .router()
                    .routeCancellable(
                        group,
                        millisMax,
                        BrokerErrors::unknownOutcome,
                        () -> applyHere(request),
                        leader ->
                            peers.callDetached(
                                leader,
                                request,
                                ApplyMoveStepResponse.class,
                                millisMax,
                                BrokerErrors::unknownOutcome))))
        .getOffset();
  }

  CompletableFuture<ApplyMoveStepResponse> applyHere(ApplyMoveStepRequest request) {
    RaftGroupId id = new RaftGroupId(request.getRaftGroup());
    DataGroup group = replica.dataGroup(id);
    if (group == null) {
      throw new BrokerException(
          BrokerErrors.unavailable("this node has no replica of Raft group " + id));
    }
    List<Command> commands =
        DataEntry.decode(request.getEntry().asReadOnlyByteBuffer().slice()).commands();
    if (commands.size() != 1 || !(commands.getFirst() instanceof MoveCommand step)) {
      throw new BrokerException(BrokerErrors.invalid("entry", "entry must be one step of a move"));
    }
    if (request.getPlannedBytes() > 0 && group.leads()) {
      var shortage =
          replica
              .diskReserve()
              .shortage(replica.placement().replicas(id), request.getPlannedBytes());
      if (shortage != null) {
        throw new BrokerException(
            BrokerErrors.of(
                ErrorCode.DISK_FULL,
                "node %s lacks the disk space for twice the remaining %d bytes"
                    .formatted(shortage.node(), request.getPlannedBytes())));
      }
      replica.diskReserve().admitted(request.getEntry().size());
    }
    return group.propose(step).thenApply(this::response);
  }

  private ApplyMoveStepResponse response(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Done _ -> ApplyMoveStepResponse.getDefaultInstance();
      case Outcome.Appended(long offset, _) ->
          ApplyMoveStepResponse.newBuilder().setOffset(offset).build();
      case Outcome.Invalid(String why) -> throw failure(why);
      default ->
          throw new BrokerException(OutcomeMapping.error(replica.placement(), "the copy", outcome));
    };
  }

  /** Changes the moves in the metadata. This node may not have applied the change yet. */
  CompletableFuture<?> decide(MoveMetadataCommand command) {
    var request =
        DecideMoveRequest.newBuilder().setEntry(ByteString.copyFrom(command.encode())).build();
    return retry.nonIdempotent(() ->
        routing
            .router()
            .routeToMetadataLeader(
                false,
                () -> decideHere(request),
                leader ->
                    peers.callDetached(
                        leader,
                        request,
                        DecideMoveResponse.class,
                        2 * URGENT_MILLIS_MAX,
                        BrokerErrors::unknownOutcome)));
  }

  CompletableFuture<DecideMoveResponse> decideHere(DecideMoveRequest request) {
    MoveMetadataCommand command =
        MoveMetadataCommand.decode(request.getEntry().asReadOnlyByteBuffer().slice());
    return replica
        .metadata()
        .changeMoves(command)
        .thenAccept(outcome -> OutcomeMapping.requireDone(replica.placement(), outcome))
        .thenApply(_ -> DecideMoveResponse.getDefaultInstance());
  }

  CompletableFuture<ReportMoveResponse> report(NodeId node, ReportMoveRequest request) {
    return peers.callDetached(
        node, request, ReportMoveResponse.class, URGENT_MILLIS_MAX, BrokerErrors::unavailable);
  }

  /** Returns the current metadata. */
  ClusterView view() {
    return await(routing.barriers().view());
  }

  /** The future must complete within a time limit. */
  static <T> T await(CompletableFuture<T> call) {
    try {
      return call.join();
    } catch (CompletionException e) {
      throw new BrokerException(BrokerErrors.from(e));
    }
  }

  /** Ends an attempt, and is not retried within it. */
  static BrokerException failure(String why) {
    return new BrokerException(BrokerErrors.invalid("entry", why));
  }

  @Override
  public void close() {
    closed = true;
    peers.close();
  }
}
