package dev.funes.broker.group;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.GroupName;
import dev.funes.broker.NamedPartition;
import dev.funes.broker.OffsetCommit;
import dev.funes.broker.OffsetCommitter;
import dev.funes.broker.RequestContext;
import dev.funes.broker.TransactionEnlister;
import dev.funes.broker.TransactionalProducer;
import dev.funes.broker.routing.OutcomeMapping;
import dev.funes.broker.routing.Routing;
import dev.funes.concurrent.Futures;
import dev.funes.proto.v1.StageOffsetsRequest;
import dev.funes.proto.v1.StageOffsetsResponse;
import dev.funes.replication.command.GroupCommand.CommitOffsets;
import dev.funes.replication.command.GroupCommand.StageOffsets;
import dev.funes.replication.command.Outcome;
import dev.funes.state.GroupOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Adds offsets to transactions. The group's coordinator enlists the group with the transaction's
 * coordinator, and then stages the offsets in the producer's slot.
 */
final class TransactionalOffsets {
  private static final long RETRY_MILLIS = 50;

  private final Routing routes;
  private final TransactionEnlister enlister;
  private final OffsetCommits commits;
  private final PartitionOffsets partitions;
  private final LateCommitFence fence;

  TransactionalOffsets(
      Routing routes,
      TransactionEnlister enlister,
      OffsetCommits commits,
      PartitionOffsets partitions,
      LateCommitFence fence) {
    this.routes = routes;
    this.enlister = enlister;
    this.commits = commits;
    this.partitions = partitions;
    this.fence = fence;
  }

  /** The fields of a request besides its offsets. */
  private record Target(
      TransactionalProducer producer,
      boolean adds,
      String group,
      OffsetCommitter committer,
      boolean checksOwners) {}

  CompletableFuture<StageOffsetsResponse> stage(
      RequestContext context, StageOffsetsRequest request) {
    String group = request.getGroup();
    GroupName.require(group);
    OffsetCommitter committer =
        new OffsetCommitter(request.getMemberId(), "", request.getGeneration());
    Target target = new Target(producer(request), true, group, committer, true);

    return Futures.call(() -> route(context, target, request));
  }

  private CompletableFuture<StageOffsetsResponse> route(
      RequestContext context, Target target, StageOffsetsRequest request) {
    return routes
        .groups()
        .route(
            target.group,
            context.forwarded(),
            () -> stageAll(context, target, OffsetCommit.allOf(request.getOffsetsList())),
            leader ->
                context
                    .peers()
                    .write(
                        leader,
                        request.toBuilder().setForwarded(true).build(),
                        StageOffsetsResponse.class));
  }

  private CompletableFuture<StageOffsetsResponse> stageAll(
      RequestContext context, Target target, List<OffsetCommit> requested) {
    // To a member, a partition of a deleted topic is one that it has lost.
    ErrorCode ifRecreated =
        target.committer.memberId().isEmpty() ? ErrorCode.UNKNOWN_TOPIC : ErrorCode.NOT_OWNER;
    return commits
        .check(requested, true, ifRecreated, context.peers())
        .thenCompose(offsets -> stage(target, offsets))
        .thenApply(_ -> StageOffsetsResponse.getDefaultInstance());
  }

  CompletableFuture<Map<NamedPartition, BrokerError>> stageEach(
      TransactionalProducer producer,
      boolean adds,
      String group,
      OffsetCommitter committer,
      List<OffsetCommit> offsets) {
    Target target = new Target(producer, adds, group, committer, false);
    Map<NamedPartition, OffsetCommit> latest = CheckedOffsets.latest(offsets);
    return partitions.onCoordinator(
        group,
        () ->
            CheckedOffsets.viewWith(routes, latest.keySet())
                .thenCompose(view -> stageValid(target, CheckedOffsets.of(view, latest))));
  }

  private CompletableFuture<Map<NamedPartition, BrokerError>> stageValid(
      Target target, CheckedOffsets checked) {
    return checked.accepted().isEmpty()
        ? CompletableFuture.completedFuture(checked.rejected())
        : stage(target, checked.accepted()).thenApply(_ -> checked.rejected());
  }

  private CompletableFuture<Void> stage(Target target, List<GroupOffset> offsets) {
    OffsetCommitter committer = target.committer;
    boolean member = !committer.memberId().isEmpty();
    if (member) {
      partitions.requireMemberIds(target.group, committer);
    }
    CommitOffsets commit =
        new CommitOffsets(
            target.group,
            committer.memberId(),
            committer.generation(),
            offsets,
            member ? committer.instanceId() : "",
            member && !target.checksOwners);
    TransactionalProducer producer = target.producer;
    return Futures.call(() -> enlist(target))
        .thenCompose(number -> {
          var command =
              new StageOffsets(
                  commit, producer.producerId(), producer.epoch(), number, target.checksOwners);
          return fence.stage(
              target.group,
              producer.producerId(),
              committer.connection(),
              offsets,
              () -> routes.replica().consumerGroups().stageOffsets(command));
        })
        .thenAccept(outcome -> requireDone(target, outcome));
  }

  private CompletableFuture<Long> enlist(Target target) {
    return enlister
        .enlist(target.producer, target.group, target.adds)
        .exceptionally(failure -> {
          BrokerError error = BrokerErrors.from(failure);
          // The client would mistake the transaction's coordinator for the group's.
          throw new BrokerException(
              error.code() == ErrorCode.NOT_LEADER
                  ? BrokerErrors.retry("the transaction's coordinator is changing", RETRY_MILLIS)
                  : error);
        });
  }

  private void requireDone(Target target, Outcome outcome) {
    if (outcome instanceof Outcome.Fenced || outcome instanceof Outcome.NoOpenSlot) {
      // The retry reaches the coordinator, which distinguishes a timeout from a newer instance.
      throw new BrokerException(
          BrokerErrors.retry(
              "the offsets were not staged because their transaction is not open in the group",
              RETRY_MILLIS));
    }
    if (outcome instanceof Outcome.NotOwner) {
      OutcomeMapping.requireDone(routes.replica().placement(), target.group, outcome);
    } else if (!(outcome instanceof Outcome.Done)) {
      throw new BrokerException(partitions.failure(target.group, target.committer, outcome));
    }
  }

  private static TransactionalProducer producer(StageOffsetsRequest request) {
    int epoch = request.getProducerEpoch();
    if (epoch < 0 || epoch > Short.MAX_VALUE) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "producer_epoch",
              "producer_epoch must be 0 to " + Short.MAX_VALUE + ", was " + epoch));
    }
    return new TransactionalProducer(
        request.getTransactionalId(), request.getProducerId(), (short) epoch);
  }
}
