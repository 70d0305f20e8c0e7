package dev.funes.server.grpc.service;

import dev.funes.broker.TransactionPeerApi;
import dev.funes.proto.v1.CloseSlotsRequest;
import dev.funes.proto.v1.CloseSlotsResponse;
import dev.funes.proto.v1.EnlistRequest;
import dev.funes.proto.v1.EnlistResponse;
import dev.funes.proto.v1.ExtendTransactionRequest;
import dev.funes.proto.v1.ExtendTransactionResponse;
import dev.funes.proto.v1.ListRaftGroupTransactionsRequest;
import dev.funes.proto.v1.ListTransactionsResponse;
import dev.funes.proto.v1.TransactionPeerServiceGrpc;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;

/** Adapts the gRPC service to {@link TransactionPeerApi}. */
final class TransactionPeerService
    extends TransactionPeerServiceGrpc.TransactionPeerServiceImplBase {
  private final TransactionPeerApi api;
  private final UnaryResponder unary;

  TransactionPeerService(TransactionPeerApi api, UnaryResponder unary) {
    this.api = api;
    this.unary = unary;
  }

  @Override
  public void enlist(EnlistRequest request, StreamObserver<EnlistResponse> responses) {
    unary.respond(responses, () -> api.enlist(request));
  }

  @Override
  public void closeSlots(CloseSlotsRequest request, StreamObserver<CloseSlotsResponse> responses) {
    unary.respond(responses, () -> api.closeSlots(request));
  }

  @Override
  public void listRaftGroupTransactions(
      ListRaftGroupTransactionsRequest request,
      StreamObserver<ListTransactionsResponse> responses) {
    unary.respond(responses, () -> api.list(request));
  }

  @Override
  public void extendTransaction(
      ExtendTransactionRequest request, StreamObserver<ExtendTransactionResponse> responses) {
    unary.respond(responses, () -> api.extend(request));
  }
}
