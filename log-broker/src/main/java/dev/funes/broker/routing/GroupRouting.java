package dev.funes.broker.routing;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.node.Replica;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Routes a request to the leader of the Raft group that stores its consumer group. */
public final class GroupRouting {

  private final Replica replica;
  private final LeaderTracker leaders;
  private final LeaderRouter router;

  GroupRouting(Replica replica, LeaderTracker leaders, LeaderRouter router) {
    this.router = router;
    this.replica = replica;
    this.leaders = leaders;
  }

  RaftGroupId raftGroup(String group) {
    return replica.placement().raftGroupOfConsumerGroup(group);
  }

  /** Returns the presumed coordinator of the group, or null if it is this node or unknown. */
  public @Nullable NodeId remoteCoordinator(String group) {
    NodeId leader = leaders.of(raftGroup(group));
    return leaders.isSelf(leader) ? null : leader;
  }

  /** Records that the presumed coordinator rejected a call or did not respond. */
  public void learn(String group, NodeId asked, BrokerError error) {
    leaders.learn(raftGroup(group), asked, error);
  }

  /**
   * Calls {@code here} if this node coordinates the group, otherwise {@code there} with the
   * coordinator. A request is forwarded at most once.
   *
   * @throws BrokerException if no coordinator is known, or if the request was already forwarded and
   *     this node is not the coordinator
   */
  public <T> CompletableFuture<T> route(
      String group,
      boolean forwarded,
      Supplier<CompletableFuture<T>> here,
      Function<NodeId, CompletableFuture<T>> there) {
    return router.route(raftGroup(group), forwarded, here, there);
  }
}
