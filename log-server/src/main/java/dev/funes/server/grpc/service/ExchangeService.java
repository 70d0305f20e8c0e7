package dev.funes.server.grpc.service;

import dev.funes.broker.ExchangeApi;
import dev.funes.proto.v1.DescribeExchangeRequest;
import dev.funes.proto.v1.DescribeExchangeResponse;
import dev.funes.proto.v1.ExchangeServiceGrpc;
import dev.funes.proto.v1.ListExchangesRequest;
import dev.funes.proto.v1.ListExchangesResponse;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;

/** Adapts the gRPC service to {@link ExchangeApi}. */
final class ExchangeService extends ExchangeServiceGrpc.ExchangeServiceImplBase {
  private final ExchangeApi api;
  private final UnaryResponder unary;

  ExchangeService(ExchangeApi api, UnaryResponder unary) {
    this.api = api;
    this.unary = unary;
  }

  @Override
  public void listExchanges(
      ListExchangesRequest request, StreamObserver<ListExchangesResponse> responses) {
    unary.call(responses, false, context -> api.list(context, request));
  }

  @Override
  public void describeExchange(
      DescribeExchangeRequest request, StreamObserver<DescribeExchangeResponse> responses) {
    unary.call(responses, false, context -> api.describe(context, request));
  }
}
