package dev.funes.server.grpc.service;

import dev.funes.broker.BrokerException;
import dev.funes.broker.GroupApi;
import dev.funes.cluster.NodeId;
import dev.funes.proto.v1.JoinGroup;
import dev.funes.proto.v1.MemberRequest;
import dev.funes.proto.v1.MemberResponse;
import dev.funes.server.grpc.transport.GrpcCaller;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/**
 * Decides from the first request whether a Member stream is served here or forwarded to the
 * coordinator. gRPC calls its methods one at a time.
 */
final class MemberRouter implements StreamObserver<MemberRequest> {
  /** Serves a Member stream. It asks gRPC for each request after the first. */
  interface Handler extends StreamObserver<MemberRequest> {
    /** The client accepts responses again. */
    void onReady();
  }

  private final GroupApi groups;
  private final ServerCallStreamObserver<MemberResponse> responses;
  private Handler handler;
  private boolean routed;

  private MemberRouter(
      GroupApi groups, ServerCallStreamObserver<MemberResponse> responses, Handler local) {
    this.groups = groups;
    this.responses = responses;
    this.handler = local;
  }

  static MemberRouter open(
      GroupApi groups, ServerCallStreamObserver<MemberResponse> responses, Handler local) {
    MemberRouter router = new MemberRouter(groups, responses, local);
    responses.disableAutoRequest();
    responses.setOnReadyHandler(() -> router.handler.onReady());
    responses.setOnCancelHandler(() -> router.onError(Status.CANCELLED.asException()));
    responses.request(1);
    return router;
  }

  @Override
  public void onNext(MemberRequest request) {
    if (!routed) {
      routed = true;
      GrpcCaller.current()
          .context(false)
          .connection()
          .identity()
          .named(request.getJoin().getClientId());
      route(request.getJoin());
    }
    handler.onNext(request);
  }

  private void route(JoinGroup join) {
    if (!join.hasForwardToNodeId()) {
      return;
    }
    NodeId coordinator =
        groups.remoteCoordinator(GrpcCaller.current().context(false), join.getGroup());
    if (coordinator == null || coordinator.value() != join.getForwardToNodeId()) {
      return;
    }
    try {
      handler =
          MemberForward.open(
              coordinator,
              responses,
              error -> groups.coordinatorFailed(join.getGroup(), coordinator, error));
    } catch (BrokerException e) {
      // The coordinator has just left the cluster. The local handler redirects the client.
    }
  }

  @Override
  public void onError(Throwable failure) {
    handler.onError(failure);
  }

  @Override
  public void onCompleted() {
    handler.onCompleted();
  }
}
