package dev.funes.broker.access;

import com.google.protobuf.Message;
import dev.funes.broker.BrokerError;
import dev.funes.broker.NamedPartition;
import dev.funes.broker.OffsetApi;
import dev.funes.broker.OffsetCommit;
import dev.funes.broker.OffsetCommitter;
import dev.funes.broker.RequestContext;
import dev.funes.broker.TransactionalProducer;
import dev.funes.proto.v1.Bookmark;
import dev.funes.proto.v1.CopyOffsetsRequest;
import dev.funes.proto.v1.CopyOffsetsResponse;
import dev.funes.proto.v1.DeleteBookmarkRequest;
import dev.funes.proto.v1.DeleteBookmarkResponse;
import dev.funes.proto.v1.DeleteOffsetsRequest;
import dev.funes.proto.v1.DeleteOffsetsResponse;
import dev.funes.proto.v1.FetchOffsetsRequest;
import dev.funes.proto.v1.FetchOffsetsResponse;
import dev.funes.proto.v1.HistoryEntry;
import dev.funes.proto.v1.ListBookmarksRequest;
import dev.funes.proto.v1.ListBookmarksResponse;
import dev.funes.proto.v1.OffsetChange;
import dev.funes.proto.v1.OffsetHistoryRequest;
import dev.funes.proto.v1.OffsetHistoryResponse;
import dev.funes.proto.v1.OffsetTarget;
import dev.funes.proto.v1.PendingOffset;
import dev.funes.proto.v1.PutBookmarkRequest;
import dev.funes.proto.v1.PutBookmarkResponse;
import dev.funes.proto.v1.ResetOffset;
import dev.funes.proto.v1.ResetOffsetsRequest;
import dev.funes.proto.v1.ResetOffsetsResponse;
import dev.funes.proto.v1.ResetTopic;
import dev.funes.proto.v1.StageOffsetsRequest;
import dev.funes.proto.v1.StageOffsetsResponse;
import dev.funes.proto.v1.StoredOffset;
import dev.funes.security.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Authorizes {@link OffsetApi}. A change needs READ on every topic that it affects, including those
 * that the request does not name. Results omit the topics that the principal may not describe.
 */
final class AuthorizedOffsets implements OffsetApi {
  private final OffsetApi offsets;
  private final AccessGuard guard;
  private final AffectedTopics affected;

  AuthorizedOffsets(OffsetApi offsets, AccessGuard guard) {
    this.offsets = offsets;
    this.guard = guard;
    this.affected = new AffectedTopics(offsets, guard);
  }

  @Override
  public CompletableFuture<Void> commit(
      RequestContext context, String group, List<OffsetCommit> commits) {
    return guard.call(
        context,
        needs(Operation.READ, group, commits.stream().map(OffsetCommit::topic)),
        () -> offsets.commit(context, group, commits));
  }

  @Override
  public CompletableFuture<CopyOffsetsResponse> copy(
      RequestContext context, CopyOffsetsRequest request) {
    return guard.call(
        context,
        needs(
            Operation.READ,
            request.getGroup(),
            request.getOffsetsList().stream().map(StoredOffset::getTopic)),
        () -> offsets.copy(context, request));
  }

  @Override
  public CompletableFuture<Map<NamedPartition, BrokerError>> commitEach(
      RequestContext context, String group, OffsetCommitter committer, List<OffsetCommit> commits) {
    return each(
        context,
        RequiredPermission.onGroup(Operation.READ, group),
        commits,
        commit -> new NamedPartition(commit.topic(), commit.partition()),
        allowed -> offsets.commitEach(context, group, committer, allowed));
  }

  @Override
  public CompletableFuture<StageOffsetsResponse> stage(
      RequestContext context, StageOffsetsRequest request) {
    Stream<String> topics = request.getOffsetsList().stream().map(StoredOffset::getTopic);
    return guard.call(
        context,
        RequiredPermission.onTransactionalId(Operation.WRITE, request.getTransactionalId())
            .and(needs(Operation.READ, request.getGroup(), topics)),
        () -> offsets.stage(context, request));
  }

  @Override
  public CompletableFuture<Map<NamedPartition, BrokerError>> stageEach(
      RequestContext context,
      TransactionalProducer producer,
      boolean adds,
      String group,
      OffsetCommitter committer,
      List<OffsetCommit> commits) {
    return guard.call(
        context,
        RequiredPermission.onTransactionalId(Operation.WRITE, producer.transactionalId()),
        () ->
            each(
                context,
                RequiredPermission.onGroup(Operation.READ, group),
                commits,
                commit -> new NamedPartition(commit.topic(), commit.partition()),
                allowed -> offsets.stageEach(context, producer, adds, group, committer, allowed)));
  }

  @Override
  public CompletableFuture<Map<NamedPartition, BrokerError>> deleteEach(
      RequestContext context, String group, List<NamedPartition> partitions) {
    return each(
        context,
        RequiredPermission.onGroup(Operation.DELETE, group),
        partitions,
        partition -> partition,
        allowed -> {
          DeleteOffsetsRequest summary =
              DeleteOffsetsRequest.newBuilder()
                  .setGroup(group)
                  .addAllTopics(allowed.stream().map(NamedPartition::topic).distinct().toList())
                  .build();
          return guard.audited(
              context,
              RequiredPermission.onGroup(Operation.DELETE, group),
              AuditedChange.of(summary),
              () -> offsets.deleteEach(context, group, allowed));
        });
  }

  @Override
  public CompletableFuture<FetchOffsetsResponse> fetch(
      RequestContext context, FetchOffsetsRequest request) {
    List<RequiredPermission> needs =
        RequiredPermission.onGroup(Operation.DESCRIBE, request.getGroup())
            .and(RequiredPermission.onTopics(Operation.DESCRIBE, request.getTopicsList().stream()));
    return guard
        .call(context, needs, () -> offsets.fetch(context, request))
        .thenApply(found ->
            found.toBuilder()
                .clearOffsets()
                .addAllOffsets(visible(context, found.getOffsetsList(), StoredOffset::getTopic))
                .clearNegative()
                .addAllNegative(visible(context, found.getNegativeList(), StoredOffset::getTopic))
                .clearPending()
                .addAllPending(visible(context, found.getPendingList(), PendingOffset::getTopic))
                .build());
  }

  @Override
  public CompletableFuture<DeleteOffsetsResponse> delete(
      RequestContext context, DeleteOffsetsRequest request) {
    String group = request.getGroup();
    return guard
        .call(
            context,
            needs(Operation.DELETE, group, request.getTopicsList().stream()),
            () -> affected.authorize(context, request))
        .thenCompose(checked ->
            audited(
                context, Operation.DELETE, group, request, () -> offsets.delete(context, checked)));
  }

  @Override
  public CompletableFuture<ResetOffsetsResponse> reset(
      RequestContext context, ResetOffsetsRequest request) {
    String group = request.getGroup();
    Stream<String> named =
        Stream.concat(
            request.getTopicsList().stream().map(ResetTopic::getTopic),
            request.getTargets().getTargetsList().stream().map(OffsetTarget::getTopic));
    return guard
        .call(
            context,
            needs(Operation.READ, group, named),
            () -> affected.authorize(context, request))
        .thenCompose(checked ->
            audited(context, Operation.READ, group, request, () -> offsets.reset(context, checked)))
        .thenApply(done ->
            done.toBuilder()
                .clearResets()
                .addAllResets(visible(context, done.getResetsList(), ResetOffset::getTopic))
                .build());
  }

  @Override
  public CompletableFuture<OffsetHistoryResponse> history(
      RequestContext context, OffsetHistoryRequest request) {
    RequiredPermission need = RequiredPermission.onGroup(Operation.DESCRIBE, request.getGroup());
    return guard
        .call(context, need, () -> offsets.history(context, request))
        .thenApply(found -> {
          // An entry stays even without changes, because the next page starts at its id.
          OffsetHistoryResponse.Builder response = found.toBuilder();
          for (HistoryEntry.Builder entry : response.getEntriesBuilderList()) {
            List<OffsetChange> changes =
                visible(context, entry.getChangesList(), OffsetChange::getTopic);
            entry.clearChanges().addAllChanges(changes);
          }
          return response.build();
        });
  }

  @Override
  public CompletableFuture<PutBookmarkResponse> putBookmark(
      RequestContext context, PutBookmarkRequest request) {
    String group = request.getGroup();
    return guard
        .call(
            context,
            RequiredPermission.onGroup(Operation.READ, group),
            () -> affected.authorize(context, request))
        .thenCompose(_ ->
            audited(
                context,
                Operation.READ,
                group,
                request,
                () -> offsets.putBookmark(context, request)))
        .thenApply(put -> put.toBuilder().setBookmark(shown(context, put.getBookmark())).build());
  }

  @Override
  public CompletableFuture<ListBookmarksResponse> listBookmarks(
      RequestContext context, ListBookmarksRequest request) {
    RequiredPermission need = RequiredPermission.onGroup(Operation.DESCRIBE, request.getGroup());
    return guard
        .call(context, need, () -> offsets.listBookmarks(context, request))
        .thenApply(found ->
            found.toBuilder()
                .clearBookmarks()
                .addAllBookmarks(
                    found.getBookmarksList().stream().map(each -> shown(context, each)).toList())
                .build());
  }

  @Override
  public CompletableFuture<DeleteBookmarkResponse> deleteBookmark(
      RequestContext context, DeleteBookmarkRequest request) {
    String group = request.getGroup();
    return guard
        .call(
            context,
            RequiredPermission.onGroup(Operation.READ, group),
            () -> affected.authorizeBookmark(context, group, request.getName()))
        .thenCompose(_ ->
            audited(
                context,
                Operation.READ,
                group,
                request,
                () -> offsets.deleteBookmark(context, request)));
  }

  /** Runs the operation for the items whose topic may be read, and adds errors for the others. */
  private <T> CompletableFuture<Map<NamedPartition, BrokerError>> each(
      RequestContext context,
      RequiredPermission onGroup,
      List<T> items,
      Function<T, NamedPartition> partitionOf,
      Function<List<T>, CompletableFuture<Map<NamedPartition, BrokerError>>> operation) {
    Stream<String> topics = items.stream().map(partitionOf).map(NamedPartition::topic);
    return guard
        .call(context, onGroup, () -> guard.topicErrors(context, Operation.READ, topics))
        .thenCompose(errors -> {
          List<T> allowed = new ArrayList<>();
          Map<NamedPartition, BrokerError> rejected = new HashMap<>();
          for (T item : items) {
            NamedPartition partition = partitionOf.apply(item);
            BrokerError error = errors.get(partition.topic());
            if (error == null) {
              allowed.add(item);
            } else {
              rejected.put(partition, error);
            }
          }
          return allowed.isEmpty() && !rejected.isEmpty()
              ? CompletableFuture.completedFuture(rejected)
              : operation
                  .apply(allowed)
                  .thenApply(others -> {
                    rejected.putAll(others);
                    return rejected;
                  });
        });
  }

  private <T> CompletableFuture<T> audited(
      RequestContext context,
      Operation operation,
      String group,
      Message request,
      Supplier<CompletableFuture<T>> change) {
    return guard.audited(
        context, RequiredPermission.onGroup(operation, group), AuditedChange.of(request), change);
  }

  private static List<RequiredPermission> needs(
      Operation onGroup, String group, Stream<String> topics) {
    return RequiredPermission.onGroup(onGroup, group)
        .and(RequiredPermission.onTopics(Operation.READ, topics));
  }

  private Bookmark shown(RequestContext context, Bookmark bookmark) {
    return bookmark.toBuilder()
        .clearOffsets()
        .addAllOffsets(visible(context, bookmark.getOffsetsList(), StoredOffset::getTopic))
        .build();
  }

  private <T> List<T> visible(RequestContext context, List<T> items, Function<T, String> topic) {
    Predicate<String> visible = guard.visibleTopics(context);
    return items.stream().filter(item -> visible.test(topic.apply(item))).toList();
  }
}
