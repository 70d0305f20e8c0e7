package dev.funes.broker.group;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.GroupName;
import dev.funes.broker.OffsetCommit;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.broker.PeerClient;
import dev.funes.broker.RequestContext;
import dev.funes.broker.mirror.MirrorMarks;
import dev.funes.broker.routing.GroupRouting;
import dev.funes.broker.routing.OffsetLookup;
import dev.funes.broker.routing.OutcomeMapping;
import dev.funes.broker.routing.TopicResolver;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.log.PartitionLog;
import dev.funes.proto.v1.CopyOffsetsRequest;
import dev.funes.proto.v1.CopyOffsetsResponse;
import dev.funes.replication.command.GroupCommand.CopyOffsets;
import dev.funes.replication.command.Outcome.ClassicRejection;
import dev.funes.replication.node.Replica;
import dev.funes.state.CommittedOffset;
import dev.funes.state.GroupOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Validates the offsets of a request and commits them atomically, with one command. */
final class OffsetCommits {
  private final Replica replica;
  private final TopicResolver topics;
  private final GroupRouting routing;
  private final OffsetLookup lookup;

  OffsetCommits(Replica replica, TopicResolver topics, GroupRouting routing, OffsetLookup lookup) {
    this.replica = replica;
    this.topics = topics;
    this.routing = routing;
    this.lookup = lookup;
  }

  CompletableFuture<Void> commit(
      RequestContext context, String group, List<OffsetCommit> requested) {
    GroupName.require(group);
    // The node that forwarded the request has already checked the end offsets.
    return check(requested, !context.forwarded(), ErrorCode.UNKNOWN_TOPIC, context.peers())
        .thenCompose(offsets ->
            routing.route(
                group,
                context.forwarded(),
                () -> store(group, "", 0, offsets),
                leader -> context.peers().commitOffsets(leader, group, requested)));
  }

  CompletableFuture<CopyOffsetsResponse> copy(RequestContext context, CopyOffsetsRequest request) {
    GroupName.require(request.getGroup());
    List<OffsetCommit> requested =
        OffsetCommit.allOf(
            request.getOffsetsList().stream()
                .map(each -> each.toBuilder().setLeaderEpoch(CopyOffsets.EPOCH).build())
                .toList());
    return check(requested, !context.forwarded(), ErrorCode.UNKNOWN_TOPIC, context.peers())
        .thenCompose(offsets ->
            routing.route(
                request.getGroup(),
                context.forwarded(),
                () -> storeCopied(request, offsets),
                leader ->
                    context
                        .peers()
                        .write(
                            leader,
                            request.toBuilder().setForwarded(true).build(),
                            CopyOffsetsResponse.class)));
  }

  private CompletableFuture<CopyOffsetsResponse> storeCopied(
      CopyOffsetsRequest request, List<GroupOffset> offsets) {
    Set<String> checked = new HashSet<>();
    for (int i = 0; i < offsets.size(); i++) {
      String topic = request.getOffsets(i).getTopic();
      if (checked.add(topic)) {
        MirrorMarks.requireMirror(
            replica.metadata().catalog(), topic, offsets.get(i).topicId(), request.getPromoting());
      }
    }
    String group = request.getGroup();
    return replica
        .consumerGroups()
        .copyOffsets(group, offsets)
        .thenApply(outcome -> {
          if (outcome == ClassicRejection.HAS_MEMBERS) {
            throw new BrokerException(
                BrokerErrors.of(
                    ErrorCode.GROUP_NOT_EMPTY,
                    "group " + group + " has members or offsets of its own in this cluster"));
          }
          OutcomeMapping.requireDone(replica.placement(), group, outcome);
          return CopyOffsetsResponse.getDefaultInstance();
        });
  }

  /** Validates a member's offsets. Fails with a {@link BrokerException}. */
  CompletableFuture<List<GroupOffset>> check(List<OffsetCommit> requested, PeerClient peers) {
    try {
      // To a member, a partition of a deleted topic is one that it has lost.
      return check(requested, true, ErrorCode.NOT_OWNER, peers);
    } catch (BrokerException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  CompletableFuture<List<GroupOffset>> check(
      List<OffsetCommit> requested, boolean withinLogs, ErrorCode ifRecreated, PeerClient peers) {
    requireCount(requested);
    return findTopics(requested)
        .thenCompose(found -> {
          List<GroupOffset> offsets = offsets(requested, found, ifRecreated);
          return withinLogs
              ? requireWithinLogs(requested, found, peers).thenApply(_ -> offsets)
              : CompletableFuture.completedFuture(offsets);
        });
  }

  /** Commits validated offsets. This node must be the group's coordinator. */
  CompletableFuture<Void> store(
      String group, String memberId, long generation, List<GroupOffset> offsets) {
    return replica
        .consumerGroups()
        .commitOffsets(group, memberId, generation, offsets)
        .thenAccept(outcome -> OutcomeMapping.requireDone(replica.placement(), group, outcome));
  }

  private CompletableFuture<List<Topic>> findTopics(List<OffsetCommit> requested) {
    List<CompletableFuture<Topic>> found =
        requested.stream()
            .map(
                offset -> topics.find(offset.topic(), offset.expectedTopicId(), offset.partition()))
            .toList();
    return CompletableFuture.allOf(found.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> found.stream().map(CompletableFuture::join).toList());
  }

  private static void requireCount(List<OffsetCommit> requested) {
    int count = requested.size();
    if (count == 0 || count > OffsetCommit.PARTITIONS_MAX) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "offsets",
              "offsets must have 1 to " + OffsetCommit.PARTITIONS_MAX + " entries, has " + count));
    }
  }

  private static List<GroupOffset> offsets(
      List<OffsetCommit> all, List<Topic> found, ErrorCode ifRecreated) {
    List<GroupOffset> offsets = new ArrayList<>();
    Set<PartitionId> seen = new HashSet<>();
    for (int i = 0; i < all.size(); i++) {
      OffsetCommit requested = all.get(i);
      String field = "offsets[" + i + "]";
      if (TopicResolver.isRecreated(found.get(i), requested.expectedTopicId())) {
        throw new BrokerException(BrokerErrors.topicRecreated(ifRecreated, requested.topic()));
      }
      PartitionId partition = TopicResolver.partition(found.get(i), requested.partition());
      require(seen.add(partition), field, field + " is a duplicate partition");
      BrokerError problem = requested.problem(field + ".");
      if (problem != null) {
        throw new BrokerException(problem);
      }
      offsets.add(
          new GroupOffset(
              partition.topicId(),
              partition.partition(),
              new CommittedOffset(
                  requested.offset(), requested.leaderEpoch(), requested.metadata(), 0)));
    }
    return offsets;
  }

  /**
   * Rejects offsets beyond the end offset. Queries a leader only for those beyond the local log.
   */
  private CompletableFuture<Void> requireWithinLogs(
      List<OffsetCommit> all, List<Topic> found, PeerClient peers) {
    List<Integer> ahead = new ArrayList<>();
    List<OffsetQuery> queries = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      OffsetCommit requested = all.get(i);
      PartitionLog log = replica.log(found.get(i).partition(requested.partition()));
      if (requested.offset() > (log == null ? 0 : log.endOffset())) {
        ahead.add(i);
        queries.add(OffsetQuery.latest(requested.topic(), requested.partition()));
      }
    }
    if (queries.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return lookup
        .list(queries, false, peers)
        .thenAccept(results -> {
          for (int i = 0; i < results.size(); i++) {
            requireWithin(all, ahead.get(i), results.get(i));
          }
        });
  }

  private static void requireWithin(List<OffsetCommit> all, int index, OffsetResult end) {
    OffsetCommit requested = all.get(index);
    String field = "offsets[" + index + "].offset";
    require(
        requested.offset() <= end.offset(),
        field,
        "%s is %d, beyond the end of partition %d of %s (end offset %d)"
            .formatted(
                field, requested.offset(), requested.partition(), requested.topic(), end.offset()));
  }

  private static void require(boolean holds, String field, String message) {
    if (!holds) {
      throw new BrokerException(BrokerErrors.invalid(field, message));
    }
  }
}
