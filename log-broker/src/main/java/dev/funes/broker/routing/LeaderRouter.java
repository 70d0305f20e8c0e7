package dev.funes.broker.routing;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a unary call on the leader of a Raft group, which is either this node or another one.
 * Thread-safe.
 *
 * <p>A request is forwarded at most once, so nodes that disagree about the leader cannot pass it
 * back and forth. The router never retries; see {@link dev.funes.broker.Retry}.
 *
 * <p>The caller supplies both ways to run the call. {@code here} runs it locally. {@code there}
 * sends it to a given node, and chooses the principal, the timeout and the error for a missing
 * response. Both run on the calling thread, so a forwarded call can be cancelled with the client's
 * request.
 */
public final class LeaderRouter {
  private final LocalRaftState local;
  private final LeaderTracker leaders;
  private final Map<Target, Set<WatchedCall>> watchedCalls = new ConcurrentHashMap<>();

  private record Target(RaftGroupId group, NodeId node) {}

  private record WatchedCall(
      CompletableFuture<?> result, Function<String, BrokerError> noResponse) {}

  LeaderRouter(LocalRaftState local, LeaderTracker leaders) {
    this.local = local;
    this.leaders = leaders;
  }

  /**
   * Runs a call on the presumed leader. Dependent actions see what the response revealed about the
   * leader.
   *
   * @param forwarded true if the request must not be forwarded again
   * @throws BrokerException with UNAVAILABLE if no leader is known, or with NOT_LEADER if the
   *     request was forwarded and another node leads
   */
  public <T> CompletableFuture<T> route(
      RaftGroupId group,
      boolean forwarded,
      Supplier<CompletableFuture<T>> here,
      Function<NodeId, CompletableFuture<T>> there) {
    NodeId leader = target(group, forwarded);
    return leaders.isSelf(leader)
        ? here.get()
        : there.apply(leader).whenComplete((_, failure) -> learn(group, leader, failure));
  }

  /**
   * Like {@link #route} for the metadata Raft group, but also throws NOT_LEADER if this node is
   * elected and does not accept proposals yet.
   */
  public <T> CompletableFuture<T> routeToMetadataLeader(
      boolean forwarded,
      Supplier<CompletableFuture<T>> here,
      Function<NodeId, CompletableFuture<T>> there) {
    return local.leadsMetadata()
        ? here.get()
        : redirect(local.leader(RaftGroupId.METADATA), forwarded, there);
  }

  /**
   * Returns true if {@link #routeToMetadataLeader} currently has a node to run a new request on.
   */
  public boolean hasMetadataLeader() {
    NodeId leader = local.leader(RaftGroupId.METADATA);
    return local.leadsMetadata() || (leader != null && !leaders.isSelf(leader));
  }

  /**
   * Forwards a request whose local proposal was rejected because this node is not the leader.
   *
   * @param leader the leader that the rejection names
   * @throws BrokerException if that is no other node, or if the request was already forwarded
   */
  public <T> CompletableFuture<T> redirect(
      @Nullable NodeId leader, boolean forwarded, Function<NodeId, CompletableFuture<T>> there) {
    if (leader == null || leaders.isSelf(leader) || forwarded) {
      throw notLeader(leader);
    }
    return there.apply(leader);
  }

  /**
   * Like {@link #route}, for a call that starts on this node and may wait long on the leader.
   * Cancelling the result cancels the call, and {@link #abandonStaleCalls} ends it after a leader
   * change. Never throws.
   *
   * @param millisMax limits the local call; {@code there} must apply the same limit
   * @param noResponse creates the error for a call that times out or is abandoned
   */
  public <T> CompletableFuture<T> routeCancellable(
      RaftGroupId group,
      int millisMax,
      Function<String, BrokerError> noResponse,
      Supplier<CompletableFuture<T>> here,
      Function<NodeId, CompletableFuture<T>> there) {
    try {
      NodeId leader = target(group, false);
      return leaders.isSelf(leader)
          ? withTimeout(here.get(), millisMax, noResponse)
          : watch(there.apply(leader), new Target(group, leader), noResponse);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Fails the cancellable calls to former leaders, because an isolated node never responds. */
  public void abandonStaleCalls() {
    watchedCalls.forEach((target, calls) -> {
      NodeId leader = leaders.known(target.group());
      if (!calls.isEmpty() && leader != null && !leader.equals(target.node())) {
        String reason = "node " + target.node() + " lost its leadership before it responded";
        for (WatchedCall call : List.copyOf(calls)) {
          call.result.completeExceptionally(new BrokerException(call.noResponse.apply(reason)));
        }
      }
    });
  }

  /**
   * Returns the node that {@link #route} would use, or throws as it does. For calls that are
   * batched by node.
   */
  NodeId target(RaftGroupId group, boolean forwarded) {
    NodeId leader = leaders.of(group);
    if (leader == null || (forwarded && !leaders.isSelf(leader))) {
      throw notLeader(leader);
    }
    return leader;
  }

  private BrokerException notLeader(@Nullable NodeId leader) {
    return new BrokerException(BrokerErrors.notLeader(local.placement(), leader));
  }

  private void learn(RaftGroupId group, NodeId node, @Nullable Throwable failure) {
    if (failure == null) {
      leaders.confirmed(group, node);
    } else if (BrokerErrors.unwrap(failure) instanceof BrokerException rejection) {
      leaders.learn(group, node, rejection.error());
    }
  }

  private static <T> CompletableFuture<T> withTimeout(
      CompletableFuture<T> call, int millisMax, Function<String, BrokerError> noResponse) {
    CompletableFuture<T> result =
        call.copy()
            .orTimeout(millisMax, TimeUnit.MILLISECONDS)
            .exceptionallyCompose(failure ->
                CompletableFuture.failedFuture(
                    failure instanceof TimeoutException
                        ? new BrokerException(
                            noResponse.apply("the leader did not respond in time"))
                        : failure));
    var _ = result.whenComplete((_, _) -> call.cancel(false));
    return result;
  }

  /** Returns the call itself, because a dependent future would not pass on its cancellation. */
  private <T> CompletableFuture<T> watch(
      CompletableFuture<T> call, Target target, Function<String, BrokerError> noResponse) {
    WatchedCall watched = new WatchedCall(call, noResponse);
    Set<WatchedCall> calls =
        watchedCalls.computeIfAbsent(target, _ -> ConcurrentHashMap.newKeySet());
    calls.add(watched);
    var _ =
        call.whenComplete((_, failure) -> {
          calls.remove(watched);
          learn(target.group(), target.node(), failure);
        });
    return call;
  }
}
