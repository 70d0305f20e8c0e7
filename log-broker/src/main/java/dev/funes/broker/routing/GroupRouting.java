package dev.funes.broker.routing;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.GroupName;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.node.Replica;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Routes a request to the leader of the Raft group that stores its consumer group. */
public final class GroupRouting {
  private static final int NAME_LENGTH_MAX = 249;

  private final Replica replica;
  private final LeaderTracker leaders;
  private final FeatureGate features;

  GroupRouting(Replica replica, LeaderTracker leaders, FeatureGate features) {
    this.features = features;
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
    return route(raftGroup(group), forwarded, here, there);
  }

  /** Routes a request to the leader of any Raft group, by the same rules. */
  public <T> CompletableFuture<T> route(
      RaftGroupId raftGroup,
      boolean forwarded,
      Supplier<CompletableFuture<T>> here,
      Function<NodeId, CompletableFuture<T>> there) {
    NodeId leader = leaders.of(raftGroup);
    if (leaders.isSelf(leader)) {
      return here.get();
    }
    if (leader == null || forwarded) {
      throw new BrokerException(BrokerErrors.notLeader(replica.placement(), leader));
    }
    return there
        .apply(leader)
        .whenComplete(
            (_, failure) -> {
              if (failure == null) {
                leaders.confirmed(raftGroup, leader);
              } else {
                leaders.learn(raftGroup, leader, BrokerErrors.from(failure));
              }
            });
  }

  /** Throws a {@link BrokerException} unless the name is a valid consumer group name. */
  public static void requireName(String group) {
    GroupName.require(group);
  }

  /**
   * Validates the name of a group that a request may create. Nodes of feature level 0 serve only
   * groups with simple names, so other names must wait until no such node can return.
   */
  public void requireCreatable(String group) {
    GroupName.require(group);
    if (group.length() > NAME_LENGTH_MAX || !isSimple(group)) {
      features.requireApplied(
          FeatureLevel.KAFKA, "a group name that is not 1 to 249 characters from [a-zA-Z0-9._-]");
    }
  }

  /** Throws {@link BrokerException} unless this is a valid bookmark name. */
  public static void requireName(String field, String name) {
    if (name.isEmpty()) {
      throw new BrokerException(BrokerErrors.invalid(field, field + " must not be empty"));
    }
    if (name.length() > NAME_LENGTH_MAX) {
      throw new BrokerException(
          BrokerErrors.invalid(
              field,
              "%s must have at most %d characters, has %d"
                  .formatted(field, NAME_LENGTH_MAX, name.length())));
    }
    if (!isSimple(name)) {
      throw new BrokerException(
          BrokerErrors.invalid(
              field,
              field
                  + " must consist of a-z, A-Z, 0-9, '.', '_' and '-', and not be \".\" or \"..\""));
    }
  }

  private static boolean isSimple(String name) {
    return !name.equals(".")
        && !name.equals("..")
        && name.chars()
            .allMatch(c -> c < 0x7f && (Character.isLetterOrDigit(c) || "._-".indexOf(c) >= 0));
  }
}
