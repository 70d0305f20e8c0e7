package dev.funes.server.grpc.service;

import dev.funes.broker.TransactionApi;
import dev.funes.proto.v1.AbortTransactionRequest;
import dev.funes.proto.v1.AbortTransactionResponse;
import dev.funes.proto.v1.DescribeTransactionRequest;
import dev.funes.proto.v1.DescribeTransactionResponse;
import dev.funes.proto.v1.EndTransactionRequest;
import dev.funes.proto.v1.EndTransactionResponse;
import dev.funes.proto.v1.InitTransactionsRequest;
import dev.funes.proto.v1.InitTransactionsResponse;
import dev.funes.proto.v1.ListTransactionsRequest;
import dev.funes.proto.v1.ListTransactionsResponse;
import dev.funes.proto.v1.TransactionServiceGrpc;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;

/** Adapts the gRPC service to {@link TransactionApi}. */
final class TransactionService extends TransactionServiceGrpc.TransactionServiceImplBase {
  private final TransactionApi api;
  private final UnaryResponder unary;

  TransactionService(TransactionApi api, UnaryResponder unary) {
    this.api = api;
    this.unary = unary;
  }

  @Override
  public void initTransactions(
      InitTransactionsRequest request, StreamObserver<InitTransactionsResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> api.init(context, request));
  }

  @Override
  public void endTransaction(
      EndTransactionRequest request, StreamObserver<EndTransactionResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> api.end(context, request));
  }

  @Override
  public void listTransactions(
      ListTransactionsRequest request, StreamObserver<ListTransactionsResponse> responses) {
    unary.call(responses, false, context -> api.list(context, request));
  }

  @Override
  public void describeTransaction(
      DescribeTransactionRequest request, StreamObserver<DescribeTransactionResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> api.describe(context, request));
  }

  @Override
  public void abortTransaction(
      AbortTransactionRequest request, StreamObserver<AbortTransactionResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> api.abort(context, request));
  }
}
