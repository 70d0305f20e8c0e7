package dev.funes.server.grpc.service;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerException;
import dev.funes.broker.FetchResult;
import dev.funes.broker.FetchSession;
import dev.funes.broker.FetchSink;
import dev.funes.broker.LogApi;
import dev.funes.broker.RequestContext;
import dev.funes.proto.v1.FetchRequest;
import dev.funes.proto.v1.FetchResponse;
import dev.funes.server.grpc.transport.ErrorMapping;
import dev.funes.server.grpc.transport.FetchMessages;
import dev.funes.server.grpc.transport.GrpcCaller;
import io.grpc.stub.ServerCallStreamObserver;

/** Adapts one Fetch stream to a {@link FetchSession}. */
final class FetchCall implements FetchSink {
  private final ServerCallStreamObserver<FetchResponse> responses;

  private FetchCall(ServerCallStreamObserver<FetchResponse> responses) {
    this.responses = responses;
  }

  static void start(
      LogApi log, FetchRequest request, ServerCallStreamObserver<FetchResponse> responses) {
    FetchSession session;
    try {
      RequestContext context = GrpcCaller.current().context(request.getForwarded());
      session = log.openFetch(context, FetchMessages.decode(request), new FetchCall(responses));
    } catch (BrokerException e) {
      responses.onError(ErrorMapping.status(e.error()));
      return;
    }
    responses.setOnReadyThreshold(session.unsentBytesMax());
    responses.setOnReadyHandler(session::onReady);
    responses.setOnCancelHandler(session::cancel);
    session.start();
  }

  @Override
  public boolean isReady() {
    return responses.isReady();
  }

  @Override
  public int send(FetchResult result) {
    FetchResponse response = FetchMessages.encode(result);
    responses.onNext(response);
    return response.getSerializedSize();
  }

  @Override
  public void complete() {
    responses.onCompleted();
  }

  @Override
  public void fail(BrokerError error) {
    responses.onError(ErrorMapping.status(error));
  }
}
