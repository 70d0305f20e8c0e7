package dev.funes.server.grpc.service;

import dev.funes.broker.ListenerContext;
import dev.funes.proto.v1.ApplyDefinitionsRequest;
import dev.funes.proto.v1.ApplyDefinitionsResponse;
import dev.funes.proto.v1.DefinitionsServiceGrpc;
import dev.funes.proto.v1.ExportDefinitionsRequest;
import dev.funes.proto.v1.ExportDefinitionsResponse;
import dev.funes.server.definitions.Definitions;
import dev.funes.server.grpc.transport.GrpcCaller;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;

/** Adapts the gRPC service to {@link Definitions}. */
final class DefinitionsService extends DefinitionsServiceGrpc.DefinitionsServiceImplBase {
  private final Definitions definitions;
  private final UnaryResponder unary;

  DefinitionsService(ListenerContext node, UnaryResponder unary) {
    this.definitions = node.component(Definitions.class);
    this.unary = unary;
  }

  @Override
  public void exportDefinitions(
      ExportDefinitionsRequest request, StreamObserver<ExportDefinitionsResponse> responses) {
    unary.call(responses, false, definitions::export);
  }

  @Override
  public void applyDefinitions(
      ApplyDefinitionsRequest request, StreamObserver<ApplyDefinitionsResponse> responses) {
    unary.respondOrCancel(
        responses, () -> definitions.apply(GrpcCaller.current().context(false), request));
  }
}
