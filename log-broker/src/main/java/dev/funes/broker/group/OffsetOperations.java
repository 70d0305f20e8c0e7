package dev.funes.broker.group;

import dev.funes.broker.BrokerError;
import dev.funes.broker.NamedPartition;
import dev.funes.broker.OffsetApi;
import dev.funes.broker.OffsetCommit;
import dev.funes.broker.OffsetCommitter;
import dev.funes.broker.RequestContext;
import dev.funes.broker.TransactionEnlister;
import dev.funes.broker.TransactionalProducer;
import dev.funes.broker.group.classic.ClassicOperations;
import dev.funes.broker.group.coordinator.GroupCoordinator;
import dev.funes.broker.routing.GroupRouting;
import dev.funes.broker.routing.Routing;
import dev.funes.proto.v1.CopyOffsetsRequest;
import dev.funes.proto.v1.CopyOffsetsResponse;
import dev.funes.proto.v1.DeleteBookmarkRequest;
import dev.funes.proto.v1.DeleteBookmarkResponse;
import dev.funes.proto.v1.DeleteOffsetsRequest;
import dev.funes.proto.v1.DeleteOffsetsResponse;
import dev.funes.proto.v1.FetchOffsetsRequest;
import dev.funes.proto.v1.FetchOffsetsResponse;
import dev.funes.proto.v1.ListBookmarksRequest;
import dev.funes.proto.v1.ListBookmarksResponse;
import dev.funes.proto.v1.OffsetHistoryRequest;
import dev.funes.proto.v1.OffsetHistoryResponse;
import dev.funes.proto.v1.PutBookmarkRequest;
import dev.funes.proto.v1.PutBookmarkResponse;
import dev.funes.proto.v1.ResetOffsetsRequest;
import dev.funes.proto.v1.ResetOffsetsResponse;
import dev.funes.proto.v1.StageOffsetsRequest;
import dev.funes.proto.v1.StageOffsetsResponse;
import dev.funes.replication.node.Replica;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Implements {@link OffsetApi}. */
public final class OffsetOperations implements OffsetApi {
  private final OffsetCommits commits;
  private final PartitionOffsets partitions;
  private final TransactionalOffsets transactional;
  private final GroupOffsets offsets;
  private final OffsetResets resets;
  private final OffsetHistories histories;
  private final Bookmarks bookmarks;

  public OffsetOperations(
      Routing routes,
      GroupCoordinator coordinator,
      ClassicOperations classic,
      TransactionEnlister enlister) {
    Replica replica = routes.replica();
    GroupRouting routing = routes.groups();
    GroupStates states = new GroupStates(replica, routes.barriers());
    this.commits = new OffsetCommits(replica, routes.topics(), routing, routes.offsets());
    LateCommitFence fence = new LateCommitFence(replica);
    this.partitions = new PartitionOffsets(routes, states, classic, fence);
    this.transactional = new TransactionalOffsets(routes, enlister, commits, partitions, fence);
    this.offsets = new GroupOffsets(replica, routing, states);
    this.resets =
        new OffsetResets(
            routing,
            states,
            new ResetPlans(routes.topics(), states, routes.offsets()),
            new CoordinatedUpdates(replica::placement, coordinator));
    this.histories = new OffsetHistories(routing, states);
    this.bookmarks = new Bookmarks(replica, routing, states);
  }

  @Override
  public CompletableFuture<Void> commit(
      RequestContext context, String group, List<OffsetCommit> requested) {
    return commits.commit(context, group, requested);
  }

  @Override
  public CompletableFuture<CopyOffsetsResponse> copy(
      RequestContext context, CopyOffsetsRequest request) {
    return commits.copy(context, request);
  }

  @Override
  public CompletableFuture<Map<NamedPartition, BrokerError>> commitEach(
      RequestContext context,
      String group,
      OffsetCommitter committer,
      List<OffsetCommit> requested) {
    return partitions.commit(group, committer, requested);
  }

  @Override
  public CompletableFuture<StageOffsetsResponse> stage(
      RequestContext context, StageOffsetsRequest request) {
    return transactional.stage(context, request);
  }

  @Override
  public CompletableFuture<Map<NamedPartition, BrokerError>> stageEach(
      RequestContext context,
      TransactionalProducer producer,
      boolean adds,
      String group,
      OffsetCommitter committer,
      List<OffsetCommit> requested) {
    return transactional.stageEach(producer, adds, group, committer, requested);
  }

  @Override
  public CompletableFuture<Map<NamedPartition, BrokerError>> deleteEach(
      RequestContext context, String group, List<NamedPartition> requested) {
    return partitions.delete(group, requested);
  }

  @Override
  public CompletableFuture<FetchOffsetsResponse> fetch(
      RequestContext context, FetchOffsetsRequest request) {
    return offsets.fetch(context, request);
  }

  @Override
  public CompletableFuture<DeleteOffsetsResponse> delete(
      RequestContext context, DeleteOffsetsRequest request) {
    return offsets.delete(context, request);
  }

  @Override
  public CompletableFuture<ResetOffsetsResponse> reset(
      RequestContext context, ResetOffsetsRequest request) {
    return resets.reset(context, request);
  }

  @Override
  public CompletableFuture<OffsetHistoryResponse> history(
      RequestContext context, OffsetHistoryRequest request) {
    return histories.history(context, request);
  }

  @Override
  public CompletableFuture<PutBookmarkResponse> putBookmark(
      RequestContext context, PutBookmarkRequest request) {
    return bookmarks.put(context, request);
  }

  @Override
  public CompletableFuture<ListBookmarksResponse> listBookmarks(
      RequestContext context, ListBookmarksRequest request) {
    return bookmarks.list(context, request);
  }

  @Override
  public CompletableFuture<DeleteBookmarkResponse> deleteBookmark(
      RequestContext context, DeleteBookmarkRequest request) {
    return bookmarks.delete(context, request);
  }
}
