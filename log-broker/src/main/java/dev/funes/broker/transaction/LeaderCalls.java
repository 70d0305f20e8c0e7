package dev.funes.broker.transaction;

import com.google.protobuf.Message;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.RequestContext;
import dev.funes.broker.transaction.CoordinatorNode.Group;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Runs an operation on the leader of a data Raft group. No method throws; its future fails. */
final class LeaderCalls {
  /** Short enough that a call to a node that has disappeared is soon repeated at its successor. */
  private static final int CALL_MILLIS_MAX = 4_000;

  private final CoordinatorNode node;

  LeaderCalls(CoordinatorNode node) {
    this.node = node;
  }

  RaftGroupId coordinating(String id) {
    return node.placement().raftGroupOfTransactionalId(id);
  }

  /** Runs the operation if this node leads the Raft group, and fails otherwise. */
  <T> CompletableFuture<T> here(RaftGroupId id, Function<Group, CompletableFuture<T>> operation) {
    return Futures.call(() -> {
      Group group = node.group(id);
      if (group == null || !group.leads()) {
        NodeId leader = node.leader(id);
        throw new BrokerException(
            BrokerErrors.notLeader(node.placement(), node.self().equals(leader) ? null : leader));
      }
      return operation.apply(group);
    });
  }

  /** Runs a client's operation here, or forwards it to the leader if that is allowed. */
  <T> CompletableFuture<T> forClient(
      RequestContext context,
      RaftGroupId id,
      Function<Group, CompletableFuture<T>> operation,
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
      Function<Group, CompletableFuture<T>> operation,
      Supplier<Message> request,
      Class<T> response) {
    return route(
        id,
        false,
        operation,
        leader -> node.call(leader, request.get(), response, CALL_MILLIS_MAX));
  }

  /** Tries twice, because a node without a replica learns the leader from its first attempt. */
  private <T> CompletableFuture<T> route(
      RaftGroupId id,
      boolean forwarded,
      Function<Group, CompletableFuture<T>> operation,
      Function<NodeId, CompletableFuture<T>> there) {
    Supplier<CompletableFuture<T>> attempt =
        () -> Futures.call(() -> node.route(id, forwarded, () -> here(id, operation), there));
    return attempt
        .get()
        .exceptionallyCompose(failure ->
            !forwarded
                    && BrokerErrors.unwrap(failure) instanceof BrokerException rejection
                    && rejection.error().code() == ErrorCode.NOT_LEADER
                ? attempt.get()
                : CompletableFuture.failedFuture(failure));
  }
}
