package dev.funes.kafka.group;

import dev.funes.broker.BrokerError;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.GroupApi;
import dev.funes.broker.NamedPartition;
import dev.funes.broker.OffsetApi;
import dev.funes.kafka.api.KafkaErrors;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.share.ShareAdmin;
import dev.funes.proto.v1.DeleteGroupRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResultCollection;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Handles DeleteGroups and OffsetDelete. */
final class GroupDeletionHandlers {
  private final GroupApi groups;
  private final OffsetApi offsets;
  private final ShareAdmin shares;

  GroupDeletionHandlers(GroupApi groups, OffsetApi offsets, ShareAdmin shares) {
    this.groups = groups;
    this.offsets = offsets;
    this.shares = shares;
  }

  CompletableFuture<DeleteGroupsResponseData> deleteGroups(
      KafkaRequest request, DeleteGroupsRequestData data) {
    return CoordinatorCalls.each(
            data.groupsNames().stream().distinct().toList(), group -> deleteGroup(request, group))
        .thenApply(results ->
            new DeleteGroupsResponseData()
                .setResults(new DeletableGroupResultCollection(results.iterator())));
  }

  CompletableFuture<OffsetDeleteResponseData> deleteOffsets(
      KafkaRequest request, OffsetDeleteRequestData data) {
    List<NamedPartition> partitions = new ArrayList<>();
    for (var topic : data.topics()) {
      topic
          .partitions()
          .forEach(each -> partitions.add(new NamedPartition(topic.name(), each.partitionIndex())));
    }
    return CoordinatorCalls.call(
        request,
        context ->
            offsets
                .deleteEach(context, data.groupId(), partitions)
                .thenApply(rejected -> response(data, rejected)),
        error -> new OffsetDeleteResponseData().setErrorCode(KafkaErrors.ofGroup(error).code()));
  }

  private CompletableFuture<DeletableGroupResult> deleteGroup(KafkaRequest request, String group) {
    DeletableGroupResult result = new DeletableGroupResult().setGroupId(group);
    if (shares.isShareGroup(request.context(), group)) {
      return shares
          .delete(request.context(), group)
          .thenApply(
              error -> result.setErrorCode(error.error().code()).setErrorMessage(error.message()));
    }
    DeleteGroupRequest delete = DeleteGroupRequest.newBuilder().setGroup(group).build();
    return CoordinatorCalls.call(
        request,
        context -> groups.delete(context, delete).thenApply(_ -> result),
        error ->
            result
                .setErrorCode(KafkaErrors.ofGroup(error).code())
                .setErrorMessage(error.message()));
  }

  private static OffsetDeleteResponseData response(
      OffsetDeleteRequestData data, Map<NamedPartition, BrokerError> rejected) {
    OffsetDeleteResponseData response = new OffsetDeleteResponseData();
    for (var topic : data.topics()) {
      OffsetDeleteResponseTopic result = new OffsetDeleteResponseTopic().setName(topic.name());
      for (var partition : topic.partitions()) {
        Errors error =
            error(rejected.get(new NamedPartition(topic.name(), partition.partitionIndex())));
        result
            .partitions()
            .add(
                new OffsetDeleteResponsePartition()
                    .setPartitionIndex(partition.partitionIndex())
                    .setErrorCode(error.code()));
      }
      response.topics().add(result);
    }
    return response;
  }

  private static Errors error(@Nullable BrokerError error) {
    if (error == null) {
      return Errors.NONE;
    }
    return error.code() == ErrorCode.NOT_OWNER
        ? Errors.GROUP_SUBSCRIBED_TO_TOPIC
        : KafkaErrors.of(error.code());
  }
}
