package dev.funes.server.grpc.service;

import dev.funes.broker.OffsetApi;
import dev.funes.broker.OffsetCommit;
import dev.funes.proto.v1.CommitOffsetsRequest;
import dev.funes.proto.v1.CommitOffsetsResponse;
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
import dev.funes.proto.v1.OffsetServiceGrpc;
import dev.funes.proto.v1.PutBookmarkRequest;
import dev.funes.proto.v1.PutBookmarkResponse;
import dev.funes.proto.v1.ResetOffsetsRequest;
import dev.funes.proto.v1.ResetOffsetsResponse;
import dev.funes.proto.v1.StageOffsetsRequest;
import dev.funes.proto.v1.StageOffsetsResponse;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;
import java.util.List;

/** Adapts the offset service to {@link OffsetApi}. */
final class OffsetService extends OffsetServiceGrpc.OffsetServiceImplBase {
  private final OffsetApi offsets;
  private final UnaryResponder unary;

  OffsetService(OffsetApi offsets, UnaryResponder unary) {
    this.offsets = offsets;
    this.unary = unary;
  }

  @Override
  public void commitOffsets(
      CommitOffsetsRequest request, StreamObserver<CommitOffsetsResponse> responses) {
    List<OffsetCommit> commits = OffsetCommit.allOf(request.getOffsetsList());
    unary.call(
        responses,
        request.getForwarded(),
        context ->
            offsets
                .commit(context, request.getGroup(), commits)
                .thenApply(_ -> CommitOffsetsResponse.getDefaultInstance()));
  }

  @Override
  public void copyOffsets(
      CopyOffsetsRequest request, StreamObserver<CopyOffsetsResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> offsets.copy(context, request));
  }

  @Override
  public void stageOffsets(
      StageOffsetsRequest request, StreamObserver<StageOffsetsResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> offsets.stage(context, request));
  }

  @Override
  public void fetchOffsets(
      FetchOffsetsRequest request, StreamObserver<FetchOffsetsResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> offsets.fetch(context, request));
  }

  @Override
  public void deleteOffsets(
      DeleteOffsetsRequest request, StreamObserver<DeleteOffsetsResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> offsets.delete(context, request));
  }

  @Override
  public void resetOffsets(
      ResetOffsetsRequest request, StreamObserver<ResetOffsetsResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> offsets.reset(context, request));
  }

  @Override
  public void offsetHistory(
      OffsetHistoryRequest request, StreamObserver<OffsetHistoryResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> offsets.history(context, request));
  }

  @Override
  public void putBookmark(
      PutBookmarkRequest request, StreamObserver<PutBookmarkResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> offsets.putBookmark(context, request));
  }

  @Override
  public void listBookmarks(
      ListBookmarksRequest request, StreamObserver<ListBookmarksResponse> responses) {
    unary.call(
        responses, request.getForwarded(), context -> offsets.listBookmarks(context, request));
  }

  @Override
  public void deleteBookmark(
      DeleteBookmarkRequest request, StreamObserver<DeleteBookmarkResponse> responses) {
    unary.call(
        responses, request.getForwarded(), context -> offsets.deleteBookmark(context, request));
  }
}
