package dev.funes.broker;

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
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The committed offsets of consumer groups, with their history and bookmarks. The {@code .proto}
 * files describe the messages.
 */
public interface OffsetApi {
  /** Commits all of the offsets or none, for a client that is not a member of the group. */
  CompletableFuture<Void> commit(RequestContext context, String group, List<OffsetCommit> offsets);

  /** Stores offsets from the source of mirrors, unless the group is in use here. */
  CompletableFuture<CopyOffsetsResponse> copy(RequestContext context, CopyOffsetsRequest request);

  /**
   * Commits the valid offsets, and returns the errors of the other partitions. Offsets beyond the
   * end of a partition are valid, and the last offset for a partition wins. A client that is not a
   * member can commit only to a group without members. A partition that a member does not own gets
   * NOT_OWNER. A commit that may be late fails with RETRY; see {@link CommitConnection}. The
   * request is never forwarded.
   */
  CompletableFuture<Map<NamedPartition, BrokerError>> commitEach(
      RequestContext context, String group, OffsetCommitter committer, List<OffsetCommit> offsets);

  /** Adds all of the offsets or none to a transaction. */
  CompletableFuture<StageOffsetsResponse> stage(
      RequestContext context, StageOffsetsRequest request);

  /**
   * Like {@link #commitEach}, but adds the offsets to a transaction. A committer without a member
   * id is accepted even if the group has members. The whole request fails with NOT_OWNER if a
   * member has lost a partition or is in another generation. NOT_LEADER always refers to the group.
   *
   * @param adds see {@link TransactionEnlister}
   */
  CompletableFuture<Map<NamedPartition, BrokerError>> stageEach(
      RequestContext context,
      TransactionalProducer producer,
      boolean adds,
      String group,
      OffsetCommitter committer,
      List<OffsetCommit> offsets);

  /**
   * Deletes the offsets of these partitions, and returns the errors of those that do not exist or
   * whose topic the group is consuming. The request is never forwarded.
   */
  CompletableFuture<Map<NamedPartition, BrokerError>> deleteEach(
      RequestContext context, String group, List<NamedPartition> partitions);

  CompletableFuture<FetchOffsetsResponse> fetch(
      RequestContext context, FetchOffsetsRequest request);

  CompletableFuture<DeleteOffsetsResponse> delete(
      RequestContext context, DeleteOffsetsRequest request);

  CompletableFuture<ResetOffsetsResponse> reset(
      RequestContext context, ResetOffsetsRequest request);

  CompletableFuture<OffsetHistoryResponse> history(
      RequestContext context, OffsetHistoryRequest request);

  CompletableFuture<PutBookmarkResponse> putBookmark(
      RequestContext context, PutBookmarkRequest request);

  CompletableFuture<ListBookmarksResponse> listBookmarks(
      RequestContext context, ListBookmarksRequest request);

  CompletableFuture<DeleteBookmarkResponse> deleteBookmark(
      RequestContext context, DeleteBookmarkRequest request);
}
