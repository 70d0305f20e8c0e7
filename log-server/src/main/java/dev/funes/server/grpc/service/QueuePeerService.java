package dev.funes.server.grpc.service;

import dev.funes.broker.QueuePeerApi;
import dev.funes.proto.v1.DescribePartsRequest;
import dev.funes.proto.v1.DescribePartsResponse;
import dev.funes.proto.v1.InspectRecordRequest;
import dev.funes.proto.v1.LeaseRecordsRequest;
import dev.funes.proto.v1.LeaseRecordsResponse;
import dev.funes.proto.v1.ListDeadLettersResponse;
import dev.funes.proto.v1.PeekPartitionRequest;
import dev.funes.proto.v1.PeekQueueResponse;
import dev.funes.proto.v1.PurgePartsRequest;
import dev.funes.proto.v1.PurgeQueueResponse;
import dev.funes.proto.v1.QueuePeerServiceGrpc;
import dev.funes.proto.v1.QueueRecordState;
import dev.funes.proto.v1.ReadDeadLettersRequest;
import dev.funes.proto.v1.RedrivePartsRequest;
import dev.funes.proto.v1.RedriveResponse;
import dev.funes.proto.v1.RemoveMessagesResponse;
import dev.funes.proto.v1.RemovePartsRequest;
import dev.funes.proto.v1.RenewHoldersRequest;
import dev.funes.proto.v1.RenewHoldersResponse;
import dev.funes.proto.v1.ReportForwardingRequest;
import dev.funes.proto.v1.ReportForwardingResponse;
import dev.funes.proto.v1.RestorePartsRequest;
import dev.funes.proto.v1.RewindPartsRequest;
import dev.funes.proto.v1.RewindQueueResponse;
import dev.funes.proto.v1.SettlePartsRequest;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.TakePermitsRequest;
import dev.funes.proto.v1.TakePermitsResponse;
import dev.funes.proto.v1.WriteQueueStateResponse;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;

/** Adapts the gRPC service to {@link QueuePeerApi}. */
final class QueuePeerService extends QueuePeerServiceGrpc.QueuePeerServiceImplBase {
  private final QueuePeerApi api;
  private final UnaryResponder unary;

  QueuePeerService(QueuePeerApi api, UnaryResponder unary) {
    this.api = api;
    this.unary = unary;
  }

  @Override
  public void leaseRecords(
      LeaseRecordsRequest request, StreamObserver<LeaseRecordsResponse> responses) {
    unary.respondOrCancel(responses, () -> api.lease(request));
  }

  @Override
  public void renewHolders(
      RenewHoldersRequest request, StreamObserver<RenewHoldersResponse> responses) {
    unary.respond(responses, () -> api.renew(request));
  }

  @Override
  public void settleParts(SettlePartsRequest request, StreamObserver<SettleResponse> responses) {
    unary.respond(responses, () -> api.settle(request));
  }

  @Override
  public void describeParts(
      DescribePartsRequest request, StreamObserver<DescribePartsResponse> responses) {
    unary.respond(responses, () -> api.describe(request));
  }

  @Override
  public void peekPartition(
      PeekPartitionRequest request, StreamObserver<PeekQueueResponse> responses) {
    unary.respondWithPage(responses, () -> api.peek(request));
  }

  @Override
  public void inspectRecord(
      InspectRecordRequest request, StreamObserver<QueueRecordState> responses) {
    unary.respond(responses, () -> api.inspect(request));
  }

  @Override
  public void readDeadLetters(
      ReadDeadLettersRequest request, StreamObserver<ListDeadLettersResponse> responses) {
    unary.respondWithPage(responses, () -> api.deadLetters(request));
  }

  @Override
  public void redriveParts(RedrivePartsRequest request, StreamObserver<RedriveResponse> responses) {
    unary.respond(responses, () -> api.redrive(request));
  }

  @Override
  public void purgeParts(PurgePartsRequest request, StreamObserver<PurgeQueueResponse> responses) {
    unary.respond(responses, () -> api.purge(request));
  }

  @Override
  public void removeParts(
      RemovePartsRequest request, StreamObserver<RemoveMessagesResponse> responses) {
    unary.respond(responses, () -> api.remove(request));
  }

  @Override
  public void rewindParts(
      RewindPartsRequest request, StreamObserver<RewindQueueResponse> responses) {
    unary.respond(responses, () -> api.rewind(request));
  }

  @Override
  public void reportForwarding(
      ReportForwardingRequest request, StreamObserver<ReportForwardingResponse> responses) {
    unary.respond(responses, () -> api.report(request));
  }

  @Override
  public void takePermits(
      TakePermitsRequest request, StreamObserver<TakePermitsResponse> responses) {
    unary.respond(responses, () -> api.takePermits(request));
  }

  @Override
  public void restoreParts(
      RestorePartsRequest request, StreamObserver<WriteQueueStateResponse> responses) {
    unary.respond(responses, () -> api.restore(request));
  }
}
