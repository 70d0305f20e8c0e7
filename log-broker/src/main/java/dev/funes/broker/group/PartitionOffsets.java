package dev.funes.broker.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.GroupName;
import dev.funes.broker.NamedPartition;
import dev.funes.broker.OffsetCommit;
import dev.funes.broker.OffsetCommitter;
import dev.funes.broker.group.classic.ClassicOperations;
import dev.funes.broker.routing.OutcomeMapping;
import dev.funes.broker.routing.Routing;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.group.ClassicRecord;
import dev.funes.group.ConsumerProtocol;
import dev.funes.group.GroupRecord;
import dev.funes.group.Member;
import dev.funes.group.OwnedPartition;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.node.Replica;
import dev.funes.state.GroupOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Commits and deletes offsets with a result for each partition. The accepted partitions go into one
 * command, so they are one entry of the history.
 */
final class PartitionOffsets {
  private final Routing routes;
  private final Replica replica;
  private final GroupStates states;
  private final ClassicOperations classic;
  private final LateCommitFence fence;

  PartitionOffsets(
      Routing routes, GroupStates states, ClassicOperations classic, LateCommitFence fence) {
    this.routes = routes;
    this.replica = routes.replica();
    this.states = states;
    this.classic = classic;
    this.fence = fence;
  }

  CompletableFuture<Map<NamedPartition, BrokerError>> commit(
      String group, OffsetCommitter committer, List<OffsetCommit> offsets) {
    Map<NamedPartition, OffsetCommit> latest = CheckedOffsets.latest(offsets);
    return onCoordinator(
        group,
        () ->
            admit(group, committer)
                .thenCompose(_ -> CheckedOffsets.viewWith(routes, latest.keySet()))
                .thenCompose(view -> commit(view, group, committer, latest)));
  }

  CompletableFuture<Map<NamedPartition, BrokerError>> delete(
      String group, List<NamedPartition> partitions) {
    return onCoordinator(
        group,
        () ->
            states
                .current(group)
                .thenAccept(state -> GroupStates.requireKnown(state, group))
                .thenCompose(_ -> CheckedOffsets.viewWith(routes, partitions))
                .thenCompose(view -> delete(view, group, partitions)));
  }

  <T> CompletableFuture<T> onCoordinator(String group, Supplier<CompletableFuture<T>> operation) {
    GroupName.require(group);
    return routes
        .groups()
        .route(
            group,
            true,
            operation,
            _ -> {
              throw new IllegalStateException("expected no forwarding");
            });
  }

  /** Apply validates members, and rejects a non-member's commit to a partition with an owner. */
  private CompletableFuture<Void> admit(String group, OffsetCommitter committer) {
    if (committer.isMember()) {
      requireMemberIds(group, committer);
      classic.renewSession(group, committer);
    } else if (!members(group).isEmpty()) {
      // A new leader may not have applied the departure of the last member yet.
      return states.current(group).thenRun(() -> requireEmpty(group));
    }
    return CompletableFuture.completedFuture(null);
  }

  /** Rejects ids that no member can have, and that might not fit into a command. */
  void requireMemberIds(String group, OffsetCommitter committer) {
    int idBytes = committer.memberId().getBytes(UTF_8).length;
    if (idBytes == 0 || idBytes + committer.instanceId().getBytes(UTF_8).length > Short.MAX_VALUE) {
      throw new BrokerException(failure(group, committer, new Outcome.UnknownMember()));
    }
  }

  private void requireEmpty(String group) {
    if (!members(group).isEmpty()) {
      throw new BrokerException(notEmpty(group));
    }
  }

  private CompletableFuture<Map<NamedPartition, BrokerError>> commit(
      ClusterView view,
      String group,
      OffsetCommitter committer,
      Map<NamedPartition, OffsetCommit> offsets) {
    CheckedOffsets checked = CheckedOffsets.of(view, offsets);
    Map<NamedPartition, BrokerError> rejected = checked.rejected();
    List<GroupOffset> accepted = checked.accepted();
    if (accepted.isEmpty()) {
      return CompletableFuture.completedFuture(rejected);
    }
    return propose(group, committer, accepted)
        .thenCompose(outcome -> {
          if (committer.isMember()
              && outcome instanceof Outcome.NotOwner(PartitionId lost)
              && !isClassic(group, committer)) {
            return commitOwned(view, group, committer, offsets, rejected, lost);
          }
          if (!(outcome instanceof Outcome.Done)) {
            throw new BrokerException(failure(group, committer, outcome));
          }
          return CompletableFuture.completedFuture(rejected);
        });
  }

  private CompletableFuture<Outcome> propose(
      String group, OffsetCommitter committer, List<GroupOffset> offsets) {
    var groups = replica.consumerGroups();
    if (!committer.isMember()) {
      return groups.commitOffsets(group, "", "", 0, offsets);
    }
    return fence.commit(
        group,
        committer,
        offsets,
        () ->
            groups.commitOffsets(
                group,
                committer.memberId(),
                committer.instanceId(),
                committer.generation(),
                offsets));
  }

  /** Apply has named a partition that the member lost. Rejects all such, and retries the rest. */
  private CompletableFuture<Map<NamedPartition, BrokerError>> commitOwned(
      ClusterView view,
      String group,
      OffsetCommitter committer,
      Map<NamedPartition, OffsetCommit> offsets,
      Map<NamedPartition, BrokerError> rejected,
      PartitionId lost) {
    Map<PartitionId, OwnedPartition> owned = new HashMap<>();
    members(group).stream()
        .filter(member -> member.id().equals(committer.memberId()))
        .forEach(member -> owned.putAll(member.held()));

    Set<PartitionId> assigned = new HashSet<>();
    members(group).forEach(member -> assigned.addAll(member.held().keySet()));
    Map<NamedPartition, OffsetCommit> rest = new LinkedHashMap<>(offsets);
    rest.keySet().removeAll(rejected.keySet());
    for (NamedPartition partition : rest.keySet()) {
      PartitionId id = CheckedOffsets.id(view, partition);
      OwnedPartition held = owned.get(id);
      boolean stale =
          held == null ? assigned.contains(id) : held.grantedGeneration() > committer.generation();
      if (stale || id.equals(lost)) {
        BrokerError error =
            OutcomeMapping.error(replica.placement(), group, new Outcome.NotOwner(id));
        rejected.put(partition, error.withField(OffsetCommitter.STALE_FIELD));
      }
    }
    rest.keySet().removeAll(rejected.keySet());
    return commit(view, group, committer, rest)
        .thenApply(more -> {
          rejected.putAll(more);
          return rejected;
        });
  }

  BrokerError failure(String group, OffsetCommitter committer, Outcome outcome) {
    return switch (outcome) {
      case Outcome.NotOwner _ when !committer.isMember() -> notEmpty(group);
      case Outcome.UnknownMember _ when hasInstance(group, committer.instanceId()) ->
          BrokerErrors.of(
              ErrorCode.MEMBER_REPLACED, "another member has joined with this instance id");
      case Outcome.Invalid(String why) ->
          BrokerErrors.of(ErrorCode.LIMIT_EXCEEDED, why).withField("offsets");
      default -> OutcomeMapping.error(replica.placement(), group, outcome);
    };
  }

  private CompletableFuture<Map<NamedPartition, BrokerError>> delete(
      ClusterView view, String group, List<NamedPartition> partitions) {
    Map<NamedPartition, BrokerError> rejected = new HashMap<>();
    Map<PartitionId, NamedPartition> accepted = new LinkedHashMap<>();
    for (NamedPartition partition : partitions) {
      BrokerError missing = CheckedOffsets.missing(view, partition);
      if (missing == null) {
        accepted.put(CheckedOffsets.id(view, partition), partition);
      } else {
        rejected.put(partition, missing);
      }
    }
    CompletableFuture<Void> deleted =
        replica.consumerGroups().storedGroup(group) instanceof ClassicRecord running
                && running.memberCount() > 0
                && ConsumerProtocol.isUsedBy(running.protocolType())
            ? deleteUnread(group, running, accepted, rejected)
            : deleteUnused(group, accepted, rejected);
    return deleted.thenApply(_ -> rejected);
  }

  /** Apply cannot read the subscriptions of a classic group, so they are checked here. */
  private CompletableFuture<Void> deleteUnread(
      String group,
      ClassicRecord running,
      Map<PartitionId, NamedPartition> partitions,
      Map<NamedPartition, BrokerError> rejected) {
    Set<String> subscribed =
        running.members().stream()
            .flatMap(member -> member.protocols().stream())
            .flatMap(
                each -> ConsumerProtocol.topics(running.protocolType(), each.metadata()).stream())
            .collect(Collectors.toSet());
    List<PartitionId> unread = new ArrayList<>();
    partitions.forEach((id, partition) -> {
      if (subscribed.contains(partition.topic())) {
        rejected.put(
            partition, OutcomeMapping.error(replica.placement(), group, new Outcome.NotOwner(id)));
      } else {
        unread.add(id);
      }
    });
    return replica
        .consumerGroups()
        .deleteUnreadOffsets(group, running.version(), unread)
        .thenAccept(outcome -> {
          if (outcome instanceof Outcome.VersionConflict) {
            throw new BrokerException(
                BrokerErrors.retry("the members of the group have just changed", 0));
          }
          OutcomeMapping.requireDone(replica.placement(), group, outcome);
        });
  }

  /** Apply names a partition that is in use. Its topic is rejected, and the rest is retried. */
  private CompletableFuture<Void> deleteUnused(
      String group,
      Map<PartitionId, NamedPartition> pending,
      Map<NamedPartition, BrokerError> rejected) {
    if (pending.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    List<PartitionId> ids = List.copyOf(pending.keySet());
    return replica
        .consumerGroups()
        .deleteOffsets(group, ids)
        .thenCompose(outcome -> {
          if (outcome instanceof Outcome.NotOwner(PartitionId used) && pending.containsKey(used)) {
            BrokerError error = OutcomeMapping.error(replica.placement(), group, outcome);
            ids.stream()
                .filter(id -> id.topicId() == used.topicId())
                .forEach(id -> rejected.put(pending.remove(id), error));
            return deleteUnused(group, pending, rejected);
          }
          OutcomeMapping.requireDone(replica.placement(), group, outcome);
          return CompletableFuture.completedFuture(null);
        });
  }

  /** The classic protocol has no error for a single partition that the member has lost. */
  private boolean isClassic(String group, OffsetCommitter committer) {
    return members(group).stream()
        .anyMatch(member -> member.isClassic() && member.id().equals(committer.memberId()));
  }

  private boolean hasInstance(String group, String instanceId) {
    return !instanceId.isEmpty()
        && members(group).stream().anyMatch(member -> member.instanceId().equals(instanceId));
  }

  private List<Member> members(String group) {
    GroupRecord record = replica.consumerGroups().groupRecord(group);
    return record == null ? List.of() : record.members();
  }

  private static BrokerError notEmpty(String group) {
    return BrokerErrors.of(
        ErrorCode.GROUP_NOT_EMPTY,
        "group " + group + " has members, so only they can commit offsets");
  }
}
