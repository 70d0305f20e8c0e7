package dev.funes.kafka.share;

import dev.funes.broker.Broker;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.Topic;
import dev.funes.kafka.api.AuthorizedOperations;
import dev.funes.kafka.api.ItemCalls;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.api.TopicUuids;
import dev.funes.kafka.share.ShareGroupMembers.Member;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.requests.ApiError;

/** Handles ShareGroupDescribe. */
final class ShareGroupDescribeHandler {
  private final Broker broker;
  private final ShareGroups groups;
  private final ShareGroupMembers members;

  ShareGroupDescribeHandler(Broker broker, ShareGroups groups, ShareGroupMembers members) {
    this.broker = broker;
    this.groups = groups;
    this.members = members;
  }

  CompletableFuture<ShareGroupDescribeResponseData> describe(
      KafkaRequest request, ShareGroupDescribeRequestData data) {
    RequestContext context = request.context();
    AuthorizedOperations operations = new AuthorizedOperations(broker.authorizer(), context);
    return ItemCalls.inOrder(
            data.groupIds().stream().distinct().toList(),
            group ->
                groups
                    .coordinate(context, Operation.DESCRIBE, group)
                    .thenCompose(_ -> groups.require(group))
                    .thenApply(_ ->
                        described(context, group)
                            .setAuthorizedOperations(
                                operations.ofGroup(group, data.includeAuthorizedOperations()))),
            (group, failure) -> {
              ApiError error = ShareErrors.ofGroup(failure);
              return new DescribedGroup()
                  .setGroupId(group)
                  .setErrorCode(error.error().code())
                  .setErrorMessage(error.message());
            })
        .thenApply(all -> new ShareGroupDescribeResponseData().setGroups(all));
  }

  private DescribedGroup described(RequestContext context, String group) {
    List<Member> all = members.of(group);
    int epoch = all.stream().mapToInt(Member::epoch).max().orElse(0);
    return new DescribedGroup()
        .setGroupId(group)
        .setGroupState(members.state(group).toString())
        .setGroupEpoch(epoch)
        .setAssignmentEpoch(epoch)
        .setAssignorName("simple")
        .setMembers(all.stream().map(member -> described(context, member)).toList());
  }

  /** Leaves out the topics that the principal may not describe. */
  private ShareGroupDescribeResponseData.Member described(RequestContext context, Member member) {
    ClusterView view = broker.view();
    TopicUuids uuids = new TopicUuids(view.placement().clusterId());
    List<String> visible =
        member.topics().stream()
            .filter(name ->
                broker.authorizer().allows(context, Operation.DESCRIBE, Resource.topic(name)))
            .toList();
    ShareGroupDescribeResponseData.Member described =
        new ShareGroupDescribeResponseData.Member()
            .setMemberId(member.id())
            .setRackId(member.rack())
            .setMemberEpoch(member.epoch())
            .setClientId(member.clientId())
            .setClientHost("/" + member.host())
            .setSubscribedTopicNames(visible);
    for (String name : visible) {
      Topic topic = view.topic(name);
      Integer count = topic == null ? null : member.assignment().get(topic.topicId());
      if (topic != null && count != null) {
        described
            .assignment()
            .topicPartitions()
            .add(
                new ShareGroupDescribeResponseData.TopicPartitions()
                    .setTopicId(uuids.of(topic.topicId()))
                    .setTopicName(name)
                    .setPartitions(IntStream.range(0, count).boxed().toList()));
      }
    }
    return described;
  }
}
