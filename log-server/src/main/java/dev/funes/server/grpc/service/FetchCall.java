package dev.funes.server.grpc.service;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerException;
import dev.funes.broker.FetchResult;
import dev.funes.broker.FetchSession;
import dev.funes.broker.FetchSink;
import dev.funes.broker.LogApi;
import dev.funes.broker.RequestContext;
import dev.funes.broker.quota.LargeRequests;
import dev.funes.broker.quota.Spool;
import dev.funes.proto.v1.FetchRequest;
import dev.funes.proto.v1.FetchResponse;
import dev.funes.server.grpc.transport.ErrorMapping;
import dev.funes.server.grpc.transport.FetchMessages;
import dev.funes.server.grpc.transport.GrpcCaller;
import dev.funes.server.grpc.transport.SpooledResponses;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Adapts one Fetch stream to a {@link FetchSession}. */
final class FetchCall implements FetchSink {
  private final ServerCallStreamObserver<FetchResponse> responses;

  private final SpooledResponses<FetchResponse> output;
  private volatile @Nullable FetchSession session;

  private FetchCall(
      ServerCallStreamObserver<FetchResponse> responses, Spool spool, boolean acceptsParts) {
    this.responses = responses;
    this.output =
        new SpooledResponses<>(
            responses,
            spool,
            acceptsParts ? LargeRequests.BYTES_MIN : SpooledResponses.NEVER,
            part -> FetchResponse.newBuilder().setPart(part).build(),
            this::abort);
  }

  static void start(
      LogApi log, FetchRequest request, ServerCallStreamObserver<FetchResponse> responses) {
    FetchCall call;
    FetchSession session;
    try {
      RequestContext context = GrpcCaller.current().context(request.getForwarded());
      call =
          new FetchCall(responses, context.connection().quota().spool(), request.getAcceptsParts());
      session = log.openFetch(context, FetchMessages.decode(request), call);
    } catch (BrokerException e) {
      responses.onError(ErrorMapping.status(e.error()));
      return;
    }
    responses.setOnReadyThreshold(session.unsentBytesMax());
    call.session = session;
    responses.setOnReadyHandler(() -> {
      call.output.drain();
      session.onReady();
    });
    responses.setOnCancelHandler(() -> {
      call.output.discard();
      session.cancel();
    });
    session.start();
  }

  @Override
  public boolean isReady() {
    return output.isReady();
  }

  @Override
  public boolean isSpooled() {
    return output.isSpooled();
  }

  @Override
  public int send(FetchResult result) {
    FetchResponse response = FetchMessages.encode(result);
    output.send(response);
    return response.getSerializedSize();
  }

  @Override
  public void complete() {
    output.complete();
  }

  @Override
  public void fail(BrokerError error) {
    if (output.discard()) {
      responses.onError(ErrorMapping.status(error));
    }
  }

  private void abort(BrokerError error) {
    fail(error);
    Objects.requireNonNull(session).cancel();
  }
}
