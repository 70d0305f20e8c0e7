package dev.funes.kafka.classic;

import dev.funes.broker.Authorizer;
import dev.funes.broker.BrokerError;
import dev.funes.broker.ClassicGroupApi;
import dev.funes.broker.ErrorCode;
import dev.funes.group.ClassicMember;
import dev.funes.group.ClassicRecord;
import dev.funes.group.ClassicRecord.Phase;
import dev.funes.kafka.api.AuthorizedOperations;
import dev.funes.kafka.api.KafkaErrors;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.group.CoordinatorCalls;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;

/** Handles DescribeGroups. */
final class DescribeGroupsHandler {
  /** Earlier versions report a missing group as dead, without an error. */
  private static final int NOT_FOUND_VERSION = 6;

  private final ClassicGroupApi groups;
  private final Authorizer authorizer;

  DescribeGroupsHandler(ClassicGroupApi groups, Authorizer authorizer) {
    this.authorizer = authorizer;
    this.groups = groups;
  }

  CompletableFuture<DescribeGroupsResponseData> describe(
      KafkaRequest request, DescribeGroupsRequestData data) {
    AuthorizedOperations operations = new AuthorizedOperations(authorizer, request.context());
    boolean requested = data.includeAuthorizedOperations();
    return CoordinatorCalls.each(
            data.groups().stream().distinct().toList(),
            group ->
                CoordinatorCalls.call(
                        request,
                        context ->
                            groups
                                .describe(context, group)
                                .thenApply(found ->
                                    described(found)
                                        .setAuthorizedOperations(
                                            operations.ofGroup(group, requested))),
                        error -> failed(error, request.version()))
                    .thenApply(described -> described.setGroupId(group)))
        .thenApply(described -> new DescribeGroupsResponseData().setGroups(described));
  }

  private static DescribedGroup failed(BrokerError error, short version) {
    DescribedGroup group = new DescribedGroup();
    if (error.code() == ErrorCode.UNKNOWN_GROUP) {
      group.setGroupState(GroupState.DEAD.toString());
      if (version < NOT_FOUND_VERSION) {
        return group;
      }
    }
    group.setErrorCode(KafkaErrors.ofGroup(error).code());
    return version < NOT_FOUND_VERSION ? group : group.setErrorMessage(error.message());
  }

  /** As in Kafka, only a stable group reports its protocol, metadata and assignments. */
  private static DescribedGroup described(ClassicRecord record) {
    boolean stable = record.phase() == Phase.STABLE;
    DescribedGroup group =
        new DescribedGroup()
            .setGroupState(state(record.phase()).toString())
            .setProtocolType(record.protocolType())
            .setProtocolData(stable ? record.protocol() : "");
    for (ClassicMember member : record.members()) {
      DescribedGroupMember described =
          new DescribedGroupMember()
              .setMemberId(member.id())
              .setGroupInstanceId(ClassicFields.instanceId(member))
              .setClientId(member.clientId())
              .setClientHost("/" + member.host());
      if (stable) {
        described
            .setMemberMetadata(member.metadata(record.protocol()).toArray())
            .setMemberAssignment(member.assignment().toArray());
      }
      group.members().add(described);
    }
    return group;
  }

  private static GroupState state(Phase phase) {
    return switch (phase) {
      case EMPTY -> GroupState.EMPTY;
      case PREPARING -> GroupState.PREPARING_REBALANCE;
      case COMPLETING -> GroupState.COMPLETING_REBALANCE;
      case STABLE -> GroupState.STABLE;
    };
  }
}
