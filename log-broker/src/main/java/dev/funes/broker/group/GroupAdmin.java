package dev.funes.broker.group;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.GroupApi;
import dev.funes.broker.GroupName;
import dev.funes.broker.PeerClient;
import dev.funes.broker.RequestContext;
import dev.funes.broker.group.classic.ClassicOperations;
import dev.funes.broker.group.coordinator.GroupCoordinator;
import dev.funes.broker.routing.GroupRouting;
import dev.funes.broker.routing.LeaderRouter;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.group.ClassicRecord;
import dev.funes.proto.v1.DeleteGroupRequest;
import dev.funes.proto.v1.DeleteGroupResponse;
import dev.funes.proto.v1.GroupSummary;
import dev.funes.proto.v1.KickMemberRequest;
import dev.funes.proto.v1.KickMemberResponse;
import dev.funes.proto.v1.ListGroupsRequest;
import dev.funes.proto.v1.ListGroupsResponse;
import dev.funes.proto.v1.PauseGroupRequest;
import dev.funes.proto.v1.PauseGroupResponse;
import dev.funes.replication.node.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Lists, deletes and pauses consumer groups, and removes their members. */
final class GroupAdmin {
  private final Replica replica;
  private final GroupCoordinator coordinator;
  private final ClassicOperations classic;
  private final GroupRouting routing;
  private final LeaderRouter router;
  private final GroupStates states;

  GroupAdmin(
      Replica replica,
      GroupCoordinator coordinator,
      ClassicOperations classic,
      GroupRouting routing,
      LeaderRouter router,
      GroupStates states) {
    this.replica = replica;
    this.coordinator = coordinator;
    this.classic = classic;
    this.routing = routing;
    this.router = router;
    this.states = states;
  }

  /** Collects the consumer groups from the leaders of the Raft groups that store them. */
  CompletableFuture<ListGroupsResponse> list(RequestContext context, ListGroupsRequest request) {
    if (request.getGroupsCount() > GroupApi.NAMED_GROUPS_MAX) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "groups", "groups must have at most " + GroupApi.NAMED_GROUPS_MAX + " entries"));
    }
    request.getGroupsList().forEach(GroupName::require);
    List<CompletableFuture<List<GroupSummary>>> parts =
        replica.placement().hashedRaftGroups().stream()
            .filter(group -> !context.forwarded() || group.value() == request.getRaftGroup())
            .map(group ->
                router.route(
                    group,
                    context.forwarded(),
                    () -> states.summaries(group, request),
                    leader -> summaries(group, request, leader, context.peers())))
            .toList();
    return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> {
          TreeMap<String, GroupSummary> byName = new TreeMap<>();
          for (CompletableFuture<List<GroupSummary>> part : parts) {
            part.join().forEach(group -> byName.put(group.getGroup(), group));
          }

          return ListGroupsResponse.newBuilder().addAllGroups(byName.values()).build();
        });
  }

  CompletableFuture<List<GroupSummary>> listCoordinated() {
    List<CompletableFuture<List<GroupSummary>>> parts = new ArrayList<>();
    for (RaftGroupId raftGroup : replica.placement().hashedRaftGroups()) {
      if (replica.isHere(raftGroup)) {
        NodeId leader = replica.leader(raftGroup);
        if (leader == null) {
          throw new BrokerException(BrokerErrors.notLeader(replica.placement(), null));
        }
        if (leader.equals(replica.self())) {
          parts.add(states.summaries(raftGroup, ListGroupsRequest.getDefaultInstance()));
        }
      }
    }
    return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> parts.stream().flatMap(part -> part.join().stream()).toList());
  }

  private static CompletableFuture<List<GroupSummary>> summaries(
      RaftGroupId group, ListGroupsRequest original, NodeId leader, PeerClient peers) {
    ListGroupsRequest request =
        original.toBuilder().setForwarded(true).setRaftGroup(group.value()).build();
    return peers
        .read(leader, request, ListGroupsResponse.class)
        .thenApply(ListGroupsResponse::getGroupsList);
  }

  CompletableFuture<DeleteGroupResponse> delete(
      RequestContext context, DeleteGroupRequest request) {
    GroupName.require(request.getGroup());
    return routing.route(
        request.getGroup(),
        context.forwarded(),
        () -> here(coordinator.delete(request.getGroup()), DeleteGroupResponse::getDefaultInstance),
        leader ->
            context
                .peers()
                .write(
                    leader,
                    request.toBuilder().setForwarded(true).build(),
                    DeleteGroupResponse.class));
  }

  CompletableFuture<PauseGroupResponse> pause(RequestContext context, PauseGroupRequest request) {
    GroupName.require(request.getGroup());
    return routing.route(
        request.getGroup(),
        context.forwarded(),
        () ->
            here(
                pauseHere(request.getGroup(), request.getPaused()),
                PauseGroupResponse::getDefaultInstance),
        leader ->
            context
                .peers()
                .write(
                    leader,
                    request.toBuilder().setForwarded(true).build(),
                    PauseGroupResponse.class));
  }

  CompletableFuture<KickMemberResponse> kick(RequestContext context, KickMemberRequest request) {
    GroupName.require(request.getGroup());
    if (request.getMemberId().isEmpty()) {
      throw new BrokerException(
          BrokerErrors.invalid("member_id", "member_id must be a member id or an instance id"));
    }
    return routing.route(
        request.getGroup(),
        context.forwarded(),
        () ->
            here(
                kickHere(request.getGroup(), request.getMemberId()),
                KickMemberResponse::getDefaultInstance),
        leader ->
            context
                .peers()
                .write(
                    leader,
                    request.toBuilder().setForwarded(true).build(),
                    KickMemberResponse.class));
  }

  private <T> CompletableFuture<T> here(CompletableFuture<Void> done, Supplier<T> response) {
    return GroupProblems.mapped(replica.placement(), done).thenApply(_ -> response.get());
  }

  private CompletableFuture<Void> pauseHere(String group, boolean paused) {
    if (paused && isClassic(group)) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "group",
              "group " + group + " uses Kafka's classic protocol, which cannot pause its members"));
    }
    return coordinator.pause(group, paused);
  }

  private CompletableFuture<Void> kickHere(String group, String member) {
    return isClassic(group) ? classic.kick(group, member) : coordinator.kick(group, member);
  }

  private boolean isClassic(String group) {
    return replica.consumerGroups().storedGroup(group) instanceof ClassicRecord;
  }
}
