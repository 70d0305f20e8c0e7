package dev.funes.client;

import dev.funes.proto.v1.DeleteBookmarkRequest;
import dev.funes.proto.v1.DeleteBookmarkResponse;
import dev.funes.proto.v1.DeleteOffsetsRequest;
import dev.funes.proto.v1.FetchOffsetsResponse;
import dev.funes.proto.v1.ListBookmarksRequest;
import dev.funes.proto.v1.OffsetHistoryRequest;
import dev.funes.proto.v1.OffsetHistoryResponse;
import dev.funes.proto.v1.OffsetServiceGrpc;
import dev.funes.proto.v1.PutBookmarkRequest;
import dev.funes.proto.v1.PutBookmarkResponse;
import dev.funes.proto.v1.ResetOffsetsRequest;
import dev.funes.proto.v1.ResetOffsetsResponse;
import dev.funes.proto.v1.StoredOffset;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/** The {@link Admin} requests for committed offsets and their history. Thread-safe; calls block. */
final class OffsetCalls {
  private final UnaryCalls calls;

  OffsetCalls(UnaryCalls calls) {
    this.calls = calls;
  }

  List<CommittedOffset> committed(String group, Collection<String> topics) {
    return committed(OffsetConversions.fetch(group, topics).build());
  }

  /**
   * Returns the committed offsets of these partitions' topics. Retries while an open transaction
   * holds an offset of one of the partitions.
   */
  List<CommittedOffset> stable(String group, Set<TopicPartition> partitions) {
    List<String> topics = partitions.stream().map(TopicPartition::topic).distinct().toList();
    FetchOffsetsResponse response =
        calls.callUntil(
            OffsetServiceGrpc.getFetchOffsetsMethod(),
            OffsetConversions.fetch(group, topics).build(),
            fetched ->
                fetched.getPendingList().stream()
                    .map(each -> new TopicPartition(each.getTopic(), each.getPartition()))
                    .filter(partitions::contains)
                    .findFirst()
                    .map(partition -> pending(group, partition)));
    return response.getOffsetsList().stream().map(FromProto::committed).toList();
  }

  private static CallFailure pending(String group, TopicPartition partition) {
    String message =
        "an open transaction holds the offset of group %s in %s".formatted(group, partition);
    return new CallFailure(ErrorCode.UNAVAILABLE, message, "", 0, true, false, 0, null, null);
  }

  List<CommittedOffset> committedAt(String group, OffsetsAt at, Collection<String> topics) {
    return committed(OffsetConversions.fetchAt(group, at, topics));
  }

  private List<CommittedOffset> committed(dev.funes.proto.v1.FetchOffsetsRequest request) {
    return calls.call(OffsetServiceGrpc.getFetchOffsetsMethod(), request).getOffsetsList().stream()
        .map(FromProto::committed)
        .toList();
  }

  void commit(String group, List<StoredOffset> offsets) {
    var unused =
        calls.call(OffsetServiceGrpc.getCommitOffsetsMethod(), ToProto.commit(group, offsets));
  }

  int delete(String group, Collection<String> topics) {
    return calls
        .call(
            OffsetServiceGrpc.getDeleteOffsetsMethod(),
            DeleteOffsetsRequest.newBuilder().setGroup(group).addAllTopics(topics).build())
        .getDeletedCount();
  }

  OffsetHistoryPage history(String group, long beforeId, int countMax, boolean resetsOnly) {
    OffsetHistoryResponse response =
        calls.call(
            OffsetServiceGrpc.getOffsetHistoryMethod(),
            OffsetHistoryRequest.newBuilder()
                .setGroup(group)
                .setBeforeId(beforeId)
                .setCountMax(countMax)
                .setResetsOnly(resetsOnly)
                .build());
    return new OffsetHistoryPage(
        response.getEntriesList().stream().map(OffsetConversions::entry).toList(),
        response.getMore());
  }

  OffsetBookmark putBookmark(String group, String name, boolean replace) {
    UnaryCalls.Result<PutBookmarkResponse> result =
        calls.execute(
            OffsetServiceGrpc.getPutBookmarkMethod(),
            PutBookmarkRequest.newBuilder()
                .setGroup(group)
                .setName(name)
                .setReplace(replace)
                .build(),
            true);
    if (result.value() != null) {
      return OffsetConversions.bookmark(result.value().getBookmark());
    }
    if (result.failedWith(ErrorCode.BOOKMARK_EXISTS) && result.maybeRepeated()) {
      // An earlier attempt, whose response was lost, probably created it.
      for (OffsetBookmark bookmark : bookmarks(group)) {
        if (bookmark.name().equals(name)) {
          return bookmark;
        }
      }
    }
    throw result.exception();
  }

  List<OffsetBookmark> bookmarks(String group) {
    return calls
        .call(
            OffsetServiceGrpc.getListBookmarksMethod(),
            ListBookmarksRequest.newBuilder().setGroup(group).build())
        .getBookmarksList()
        .stream()
        .map(OffsetConversions::bookmark)
        .toList();
  }

  void deleteBookmark(String group, String name) {
    UnaryCalls.Result<DeleteBookmarkResponse> result =
        calls.execute(
            OffsetServiceGrpc.getDeleteBookmarkMethod(),
            DeleteBookmarkRequest.newBuilder().setGroup(group).setName(name).build(),
            true);
    boolean deletedBefore =
        // by an earlier attempt
        result.failedWith(ErrorCode.UNKNOWN_BOOKMARK) && result.maybeRepeated();
    if (result.value() == null && !deletedBefore) {
      throw result.exception();
    }
  }

  /** Resets offsets. Each reset adds a history entry, so it must not be applied twice. */
  ResetResult reset(ResetOffsetsRequest request) {
    UnaryCalls.Result<ResetOffsetsResponse> result =
        request.getDryRun()
            ? calls.execute(OffsetServiceGrpc.getResetOffsetsMethod(), request, true)
            : calls.executeOnce(OffsetServiceGrpc.getResetOffsetsMethod(), request);
    if (result.value() == null) {
      throw result.exception();
    }
    return OffsetConversions.reset(result.value());
  }
}
