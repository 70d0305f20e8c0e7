package dev.funes.broker.group.coordinator;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.group.ClassicRecord;
import dev.funes.group.GroupRecord;
import dev.funes.group.StoredGroup;
import dev.funes.replication.command.OffsetUpdate;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.node.Replica;
import dev.funes.state.CommittedOffset;
import dev.funes.state.HistoryEntry;
import dev.funes.state.KeyedState;
import dev.funes.transaction.GroupSlotRows;
import dev.funes.transaction.StagedOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link GroupStore} with this node's replicas. */
final class ReplicaGroupStore implements GroupStore {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaGroupStore.class);

  private static final int NOT_LEADING = -1;

  private final Replica replica;

  ReplicaGroupStore(Replica replica) {
    this.replica = replica;
  }

  @Override
  public int leadership(RaftGroupId raftGroup) {
    DataGroup data = replica.dataGroup(raftGroup);
    if (data == null) {
      return NOT_LEADING;
    }
    int number = data.leadership();
    return data.leads() ? number : NOT_LEADING;
  }

  @Override
  public @Nullable NodeId leader(RaftGroupId raftGroup) {
    NodeId leader = replica.leader(raftGroup);
    return replica.self().equals(leader) ? null : leader;
  }

  @Override
  public RaftGroupId raftGroup(String group) {
    return replica.placement().raftGroupOfConsumerGroup(group);
  }

  @Override
  public ClusterView view() {
    return replica.view();
  }

  @Override
  public List<String> groups(RaftGroupId raftGroup) {
    DataGroup data = replica.dataGroup(raftGroup);
    return data == null ? List.of() : StoredGroup.withMembers(data.state());
  }

  @Override
  public @Nullable GroupRecord record(String group) {
    return replica.consumerGroups().groupRecord(group);
  }

  @Override
  public @Nullable ClassicRecord runningClassic(String group) {
    return replica.consumerGroups().storedGroup(group) instanceof ClassicRecord classic
            && classic.memberCount() > 0
        ? classic
        : null;
  }

  @Override
  public boolean exists(String group) {
    return state(group).hasGroup(group);
  }

  @Override
  public @Nullable Long offset(String group, PartitionId partition) {
    CommittedOffset stored = state(group).offset(group, partition.topicId(), partition.partition());
    return stored == null ? null : stored.offset();
  }

  @Override
  public List<StagedOffset> staged(String group) {
    return GroupSlotRows.staged(state(group).rows(), group);
  }

  @Override
  public @Nullable HistoryEntry history(String group, long id) {
    List<HistoryEntry> found = state(group).resets(group, id + 1, 1);
    return found.isEmpty() || found.getFirst().id() != id ? null : found.getFirst();
  }

  @Override
  public CompletableFuture<Outcome> update(
      String group, long expectedVersion, GroupRecord next, @Nullable OffsetUpdate offsets) {
    return replica.consumerGroups().updateGroup(group, expectedVersion, next, offsets);
  }

  @Override
  public CompletableFuture<Outcome> migrate(String group, StoredGroup next) {
    return replica.consumerGroups().migrateGroup(group, next);
  }

  @Override
  public CompletableFuture<Outcome> delete(String group, long expectedVersion) {
    return replica
        .consumerGroups()
        .deleteGroup(group, expectedVersion)
        .whenComplete((outcome, _) -> {
          if (outcome instanceof Outcome.Done) {
            LOG.info("deleted group {}", group);
          }
        });
  }

  @Override
  public int membersMax() {
    return replica.consumerGroups().limits().membersMax();
  }

  private KeyedState state(String group) {
    DataGroup data = replica.dataGroup(raftGroup(group));
    if (data == null) {
      throw new IllegalStateException("expected a replica of the raft group of " + group);
    }
    return data.state();
  }
}
