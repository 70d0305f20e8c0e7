package dev.funes.broker.transaction;

import com.google.protobuf.Message;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.PeerClient;
import dev.funes.broker.RequestContext;
import dev.funes.broker.routing.Routing;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.node.Replica;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Runs an operation on the leader of a data Raft group. No method throws; its future fails. */
final class LeaderCalls {
  /** Short enough that a call to a node that has disappeared is soon repeated at its successor. */
  private static final int CALL_MILLIS_MAX = 4_000;

  private final Routing routing;
  private final Replica replica;
  private final PeerClient peers;

  LeaderCalls(Routing routing, PeerClient peers) {
    this.routing = routing;
    this.replica = routing.replica();
    this.peers = peers;
  }

  /** Runs the operation once the cluster is known to support transactions. */
  <T> CompletableFuture<T> ifSupported(Supplier<CompletableFuture<T>> operation) {
    return routing
        .features()
        .require(FeatureLevel.TRANSACTIONS, "a transaction")
        .thenCompose(_ -> operation.get());
  }

  RaftGroupId coordinating(String id) {
    return replica.placement().raftGroupOfTransactionalId(id);
  }

  /** Runs the operation if this node leads the Raft group, and fails otherwise. */
  <T> CompletableFuture<T> here(
      RaftGroupId id, Function<DataGroup, CompletableFuture<T>> operation) {
    return ifSupported(
        () -> {
          DataGroup group = replica.dataGroup(id);
          if (group == null || !group.leads()) {
            NodeId leader = routing.leaders().of(id);
            throw new BrokerException(
                BrokerErrors.notLeader(
                    replica.placement(), routing.leaders().isSelf(leader) ? null : leader));
          }
          return operation.apply(group);
        });
  }

  /** Runs a client's operation here, or forwards it to the leader if that is allowed. */
  <T> CompletableFuture<T> forClient(
      RequestContext context,
      RaftGroupId id,
      Function<DataGroup, CompletableFuture<T>> operation,
      Function<NodeId, CompletableFuture<T>> forward) {
    return route(id, context.forwarded(), operation, forward);
  }

  /**
   * Runs an operation that is safe to repeat, here or by a call between nodes.
   *
   * @param request is built only if another node is the leader
   */
  <T extends Message> CompletableFuture<T> anywhere(
      RaftGroupId id,
      Function<DataGroup, CompletableFuture<T>> operation,
      Supplier<Message> request,
      Class<T> response) {
    return route(
        id,
        false,
        operation,
        leader ->
            peers.call(
                leader, request.get(), response, CALL_MILLIS_MAX, BrokerErrors::unavailable));
  }

  /** Tries twice, because a node without a replica learns the leader from its first attempt. */
  private <T> CompletableFuture<T> route(
      RaftGroupId id,
      boolean forwarded,
      Function<DataGroup, CompletableFuture<T>> operation,
      Function<NodeId, CompletableFuture<T>> there) {
    Supplier<CompletableFuture<T>> attempt =
        () ->
            ifSupported(
                () -> routing.router().route(id, forwarded, () -> here(id, operation), there));
    return attempt
        .get()
        .exceptionallyCompose(
            failure ->
                !forwarded
                        && BrokerErrors.unwrap(failure) instanceof BrokerException rejection
                        && rejection.error().code() == ErrorCode.NOT_LEADER
                    ? attempt.get()
                    : CompletableFuture.failedFuture(failure));
  }
}
