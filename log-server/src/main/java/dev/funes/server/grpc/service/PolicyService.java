package dev.funes.server.grpc.service;

import dev.funes.broker.PolicyApi;
import dev.funes.proto.v1.ChangePoliciesRequest;
import dev.funes.proto.v1.ChangePoliciesResponse;
import dev.funes.proto.v1.ListPoliciesRequest;
import dev.funes.proto.v1.ListPoliciesResponse;
import dev.funes.proto.v1.PolicyServiceGrpc;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;

/** Adapts the gRPC service to {@link PolicyApi}. */
final class PolicyService extends PolicyServiceGrpc.PolicyServiceImplBase {
  private final PolicyApi api;
  private final UnaryResponder unary;

  PolicyService(PolicyApi api, UnaryResponder unary) {
    this.api = api;
    this.unary = unary;
  }

  @Override
  public void listPolicies(
      ListPoliciesRequest request, StreamObserver<ListPoliciesResponse> responses) {
    unary.call(responses, false, api::list);
  }

  @Override
  public void changePolicies(
      ChangePoliciesRequest request, StreamObserver<ChangePoliciesResponse> responses) {
    unary.call(responses, false, context -> api.change(context, request));
  }
}
