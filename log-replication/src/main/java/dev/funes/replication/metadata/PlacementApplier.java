package dev.funes.replication.metadata;

import dev.funes.cluster.AppliedLevel;
import dev.funes.cluster.ClusterMembers;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.MetadataVoters;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupGrowth;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.metadata.PlacementCommand.AddNode;
import dev.funes.replication.metadata.PlacementCommand.AddRaftGroup;
import dev.funes.replication.metadata.PlacementCommand.Found;
import dev.funes.replication.metadata.PlacementCommand.RaftGroupFounded;
import dev.funes.replication.metadata.PlacementCommand.RegisterNode;
import dev.funes.replication.metadata.PlacementCommand.RemoveNode;
import dev.funes.replication.metadata.PlacementCommand.SetBalancing;
import dev.funes.replication.metadata.PlacementCommand.SetDuty;
import dev.funes.replication.metadata.PlacementCommand.SetLevel;
import dev.funes.replication.metadata.PlacementCommand.SetRaftGroupTarget;
import dev.funes.replication.metadata.PlacementCommand.SetReplicas;
import dev.funes.replication.metadata.PlacementOutcome.Busy;
import dev.funes.replication.metadata.PlacementOutcome.Done;
import dev.funes.replication.metadata.PlacementOutcome.Invalid;
import dev.funes.replication.metadata.PlacementOutcome.Moved;
import dev.funes.replication.propose.EntryBatcher;
import java.util.List;

/**
 * Applies a placement command to a view, as a pure function. Only {@link Found} is accepted until
 * the placement is stored, because until then each node uses its configured placement, which
 * differs on a node that joined later.
 */
final class PlacementApplier {

  /** The view after the command; the same object when nothing changed. */
  record Result(PlacementOutcome outcome, ClusterView view) {}

  private PlacementApplier() {}

  static Result apply(ClusterView view, PlacementCommand command) {
    if (command instanceof Found(Placement placement)) {
      return view.members().founded()
          ? done(view)
          : changed(view, placement, view.members().withFounded());
    }
    if (!view.members().founded()) {
      return new Result(new Busy(EntryBatcher.BUSY_RETRY_MILLIS), view);
    }
    try {
      return switch (command) {
        case Found _ -> throw new IllegalStateException("expected another command");
        case RegisterNode register -> register(view, register);
        case AddNode(NodeEndpoint endpoint) -> add(view, endpoint);
        case RemoveNode(NodeId node) -> remove(view, node);
        case SetReplicas move -> move(view, move);
        case SetDuty duty -> duty(view, duty);
        case SetBalancing(boolean balancing) ->
            changed(view, view.placement(), view.members().withBalancing(balancing));
        case PlacementCommand.SetUuid(String uuid) ->
            view.members().uuid().isEmpty()
                ? changed(view, view.placement(), view.members().withUuid(uuid))
                : done(view);
        case SetLevel raise -> raise(view, raise);
        case SetRaftGroupTarget(int count, boolean balances) ->
            changed(
                view,
                RaftGroupGrowth.withTarget(view.placement(), count),
                balances ? view.members().withBalancing(true) : view.members());
        case AddRaftGroup add -> addRaftGroup(view, add);
        case RaftGroupFounded(RaftGroupId group) ->
            view.placement().isFounding(group)
                ? changed(view, RaftGroupGrowth.withFounded(view.placement()), view.members())
                : done(view);
      };
    } catch (IllegalArgumentException e) {
      return invalid(view, "placement", String.valueOf(e.getMessage()));
    }
  }

  private static Result register(ClusterView view, RegisterNode register) {
    NodeId id = register.endpoint().id();
    if (view.placement().node(id) == null) {
      return unknownNode(view, id);
    }
    if (!view.members().admits(id, register.dataId())) {
      return invalid(view, "data_id", otherData(id));
    }
    return changed(
        view,
        view.placement().with(register.endpoint()),
        view.members().withDataId(id, register.dataId()));
  }

  /** Returns the error message for a node with an empty or foreign data directory. */
  static String otherData(NodeId node) {
    return "node "
        + node
        + " is registered with a different data directory; to replace a lost directory, use a new node id:"
        + " 'funes cluster replace-node "
        + node
        + " ...'";
  }

  private static Result add(ClusterView view, NodeEndpoint endpoint) {
    Placement placement = view.placement();
    NodeEndpoint known = placement.node(endpoint.id());
    if (known != null) {
      return known.equals(endpoint)
          ? done(view)
          : invalid(
              view,
              "node",
              "node " + endpoint.id() + " already exists at " + known.clientAddress());
    }
    if (view.members().retired().contains(endpoint.id())) {
      return invalid(
          view,
          "node",
          "node id " + endpoint.id() + " belonged to a node that was removed; use a different id");
    }
    int limit = MetadataVoters.NODES_WITHOUT_LISTENERS_MAX;
    if (placement.nodes().size() == limit && !AppliedLevel.storesPlacement(view.featureLevel())) {
      return invalid(
          view,
          "placement",
          "a cluster has at most %d nodes until its data is migrated".formatted(limit));
    }
    return changed(view, placement.with(endpoint), view.members());
  }

  private static Result remove(ClusterView view, NodeId node) {
    Placement placement = view.placement();
    if (placement.node(node) == null) {
      return view.members().retired().contains(node) ? done(view) : unknownNode(view, node);
    }
    List<RaftGroupId> held = placement.dataRaftGroupsOf(node);
    if (!held.isEmpty()) {
      return invalid(
          view,
          "node",
          "node %s has %d data raft groups; 'funes cluster drain %s' moves them to other nodes"
              .formatted(node, held.size(), node));
    }
    return changed(view, placement.without(node), view.members().withRetired(node));
  }

  private static Result move(ClusterView view, SetReplicas move) {
    Placement placement = view.placement();
    if (move.group().isMetadata() || move.group().value() > placement.dataRaftGroupCount()) {
      return invalid(
          view,
          "raft_group",
          "raft group must be 1 to %d, was %s"
              .formatted(placement.dataRaftGroupCount(), move.group()));
    }
    List<NodeId> replicas = placement.replicas(move.group());
    if (!replicas.equals(move.expected())) {
      return new Result(new Moved(replicas), view);
    }
    if (placement.isFounding(move.group())) {
      return new Result(new Busy(EntryBatcher.BUSY_RETRY_MILLIS), view);
    }
    return changed(view, placement.withReplicas(move.group(), move.next()), view.members());
  }

  /** A repeated or outdated command changes nothing, so a Raft group has one set of founders. */
  private static Result addRaftGroup(ClusterView view, AddRaftGroup add) {
    Placement placement = view.placement();
    int next = placement.dataRaftGroupCount() + 1;
    if (add.group().value() != next
        || placement.growth().founding()
        || placement.growth().target() < next) {
      return invalid(view, "raft_group", "raft group " + add.group() + " is not to be added now");
    }
    return changed(view, RaftGroupGrowth.withFounding(placement, add.founders()), view.members());
  }

  private static Result duty(ClusterView view, SetDuty change) {
    String problem = view.dutyProblem(change.node(), change.duty());
    return problem != null
        ? invalid(view, "node", problem)
        : changed(view, view.placement(), view.members().withDuty(change.node(), change.duty()));
  }

  private static Result raise(ClusterView view, SetLevel raise) {
    if (raise.level() <= view.featureLevel()) {
      return done(view);
    }
    for (NodeEndpoint node : view.placement().nodes()) {
      if (!raise.confirmed().contains(node.id())) {
        return invalid(
            view,
            "feature_level",
            "node %s has not confirmed feature level %d".formatted(node.id(), raise.level()));
      }
    }
    return new Result(new Done(), view.withFeatureLevel(raise.level()));
  }

  private static Result changed(ClusterView view, Placement placement, ClusterMembers members) {
    boolean same = placement.equals(view.placement()) && members.equals(view.members());
    return new Result(new Done(), same ? view : view.with(placement, members));
  }

  private static Result done(ClusterView view) {
    return new Result(new Done(), view);
  }

  private static Result unknownNode(ClusterView view, NodeId node) {
    return invalid(view, "node", "node " + node + " is not in the cluster");
  }

  private static Result invalid(ClusterView view, String field, String why) {
    return new Result(new Invalid(field, why), view);
  }
}
