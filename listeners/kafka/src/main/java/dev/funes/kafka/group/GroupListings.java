package dev.funes.kafka.group;

import dev.funes.broker.GroupApi;
import dev.funes.kafka.api.KafkaErrors;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.share.ShareAdmin;
import dev.funes.proto.v1.GroupSummary;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;

/** Handles ListGroups. Clients ask every node, and each lists the groups that it coordinates. */
final class GroupListings {
  private final GroupApi groups;
  private final ShareAdmin shares;

  GroupListings(GroupApi groups, ShareAdmin shares) {
    this.groups = groups;
    this.shares = shares;
  }

  CompletableFuture<ListGroupsResponseData> list(KafkaRequest request, ListGroupsRequestData data) {
    return CoordinatorCalls.call(
        request,
        context ->
            groups
                .listCoordinated(context)
                .thenCompose(found ->
                    shares.list(context).thenApply(shared -> response(data, found, shared))),
        error -> new ListGroupsResponseData().setErrorCode(KafkaErrors.ofGroup(error).code()));
  }

  private static ListGroupsResponseData response(
      ListGroupsRequestData data, List<GroupSummary> found, List<ListedGroup> shared) {
    Predicate<String> states = filter(data.statesFilter());
    Predicate<String> types = filter(data.typesFilter());
    return new ListGroupsResponseData()
        .setGroups(
            Stream.concat(found.stream().map(GroupListings::listed), shared.stream())
                .filter(group -> states.test(group.groupState()) && types.test(group.groupType()))
                .toList());
  }

  private static ListedGroup listed(GroupSummary group) {
    ListedGroup listed = new ListedGroup().setGroupId(group.getGroup());
    if (group.hasClassic()) {
      return listed
          .setGroupType(name(GroupType.CLASSIC))
          .setProtocolType(group.getClassic().getProtocolType())
          .setGroupState(classicState(group).toString());
    }
    if (group.getMemberCount() == 0 && !group.getHadMembers()) {
      // Kafka calls this a simple consumer group: offsets, but no protocol.
      return listed
          .setGroupType(name(GroupType.CLASSIC))
          .setGroupState(GroupState.EMPTY.toString());
    }
    GroupState state =
        switch (group.getState()) {
          case GROUP_STATE_REBALANCING, GROUP_STATE_RESETTING -> GroupState.RECONCILING;
          default -> group.getMemberCount() == 0 ? GroupState.EMPTY : GroupState.STABLE;
        };
    return listed
        .setProtocolType("consumer")
        .setGroupType(name(GroupType.CONSUMER))
        .setGroupState(state.toString());
  }

  private static GroupState classicState(GroupSummary group) {
    return switch (group.getState()) {
      case GROUP_STATE_EMPTY -> GroupState.EMPTY;
      case GROUP_STATE_REBALANCING ->
          group.getClassic().getAwaitingAssignment()
              ? GroupState.COMPLETING_REBALANCE
              : GroupState.PREPARING_REBALANCE;
      default -> GroupState.STABLE;
    };
  }

  private static String name(GroupType type) {
    return normalized(type.toString());
  }

  /** An empty filter accepts everything. */
  private static Predicate<String> filter(List<String> names) {
    Set<String> accepted =
        names.stream().map(GroupListings::normalized).collect(Collectors.toSet());
    return name -> accepted.isEmpty() || accepted.contains(normalized(name));
  }

  private static String normalized(String name) {
    return name.strip().toLowerCase(Locale.ROOT);
  }
}
