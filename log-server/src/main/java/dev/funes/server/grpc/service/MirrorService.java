package dev.funes.server.grpc.service;

import dev.funes.broker.Broker;
import dev.funes.broker.CopyProgressStore;
import dev.funes.broker.MirrorApi;
import dev.funes.broker.RequestContext;
import dev.funes.proto.v1.AccessCopyProgressRequest;
import dev.funes.proto.v1.AccessCopyProgressResponse;
import dev.funes.proto.v1.ChangeMirrorRequest;
import dev.funes.proto.v1.ChangeMirrorResponse;
import dev.funes.proto.v1.CopyShareGroupRequest;
import dev.funes.proto.v1.CopyShareGroupResponse;
import dev.funes.proto.v1.CreateMirrorRequest;
import dev.funes.proto.v1.CreateMirrorResponse;
import dev.funes.proto.v1.ListMirrorsRequest;
import dev.funes.proto.v1.ListMirrorsResponse;
import dev.funes.proto.v1.MirrorServiceGrpc;
import dev.funes.proto.v1.ReportMirrorsRequest;
import dev.funes.proto.v1.ReportMirrorsResponse;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;

/** Adapts the gRPC service to {@link MirrorApi}. */
final class MirrorService extends MirrorServiceGrpc.MirrorServiceImplBase {
  private final MirrorApi api;
  private final CopyProgressStore copies;
  private final UnaryResponder unary;

  MirrorService(Broker broker, UnaryResponder unary) {
    this.api = broker.mirrors();
    this.copies = new CopyProgressStore(broker);
    this.unary = unary;
  }

  @Override
  public void createMirror(
      CreateMirrorRequest request, StreamObserver<CreateMirrorResponse> responses) {
    unary.call(responses, false, context -> api.create(ofCopier(context), request));
  }

  @Override
  public void listMirrors(
      ListMirrorsRequest request, StreamObserver<ListMirrorsResponse> responses) {
    unary.call(responses, false, context -> api.list(ofCopier(context), request));
  }

  @Override
  public void reportMirrors(
      ReportMirrorsRequest request, StreamObserver<ReportMirrorsResponse> responses) {
    unary.call(responses, false, context -> api.report(context, request));
  }

  @Override
  public void changeMirror(
      ChangeMirrorRequest request, StreamObserver<ChangeMirrorResponse> responses) {
    unary.call(responses, false, context -> api.change(context, request));
  }

  @Override
  public void copyShareGroup(
      CopyShareGroupRequest request, StreamObserver<CopyShareGroupResponse> responses) {
    unary.call(responses, false, context -> api.copyShareGroup(context, request));
  }

  /** A copier trims its mirrors with the same request as an operator. */
  private static RequestContext ofCopier(RequestContext context) {
    context.connection().identity().actedAsCopier();
    return context;
  }

  @Override
  public void accessCopyProgress(
      AccessCopyProgressRequest request, StreamObserver<AccessCopyProgressResponse> responses) {
    unary.call(responses, false, context -> copies.access(context, request));
  }
}
