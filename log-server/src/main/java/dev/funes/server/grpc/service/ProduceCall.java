package dev.funes.server.grpc.service;

import dev.funes.broker.AppendResult;
import dev.funes.broker.Appender;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerException;
import dev.funes.broker.LogApi;
import dev.funes.broker.RequestContext;
import dev.funes.broker.quota.ConnectionThrottle;
import dev.funes.proto.v1.ProduceRequest;
import dev.funes.proto.v1.ProduceResponse;
import dev.funes.server.grpc.transport.ErrorMapping;
import dev.funes.server.grpc.transport.GrpcCaller;
import dev.funes.server.grpc.transport.ProduceMessages;
import dev.funes.server.grpc.transport.RecordMessages;
import dev.funes.server.grpc.transport.SerialResponder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Adapts one Produce stream to an {@link Appender}. It reads the next request when the last one is
 * queued, the broker has capacity, and the client is reading its responses. Beyond the principal's
 * quota, the response to a request and the next read wait.
 *
 * <p>gRPC calls the observer methods one at a time on the connection's event loop, so they must not
 * block. Responses complete on any thread.
 */
final class ProduceCall implements StreamObserver<ProduceRequest> {
  private static final ProduceResponse THROTTLED =
      ProduceResponse.newBuilder().setThrottled(true).build();

  private final GrpcCaller caller;
  private final Appender appender;
  private final RecordMessages records;
  private final ServerCallStreamObserver<ProduceResponse> responses;
  private final SerialResponder<ProduceResponse> responder;
  private final ConnectionThrottle throttle;
  private final Runnable onThrottled;
  private final AtomicBoolean wantsMore = new AtomicBoolean();
  private volatile CompletableFuture<Void> withinQuota;

  /** The requests in flight, plus one until the client ends the stream. */
  private final AtomicInteger open = new AtomicInteger(1);

  private final AtomicBoolean inputEnded = new AtomicBoolean();
  private volatile @Nullable BrokerError revocation;

  private ProduceCall(
      LogApi log,
      RecordMessages records,
      ServerCallStreamObserver<ProduceResponse> responses,
      boolean notices) {
    this.caller = GrpcCaller.current();
    this.appender = log.openAppender(caller.context(false));
    this.records = records;
    this.responses = responses;
    this.responder =
        new SerialResponder<>(responses, Runnable::run); // It only queues for the event loop.
    this.throttle = caller.context(false).produceThrottle();
    this.onThrottled = notices ? this::sendNotice : () -> {};
    this.withinQuota = throttle.whenAllowed(onThrottled);
  }

  static StreamObserver<ProduceRequest> open(
      LogApi log,
      RecordMessages records,
      ServerCallStreamObserver<ProduceResponse> responses,
      boolean notices) {
    ProduceCall call = new ProduceCall(log, records, responses, notices);
    responses.disableAutoRequest();
    responses.setOnReadyHandler(call::requestMore);
    responses.setOnCancelHandler(call::close);
    call.appender.whenRevoked(call::revoked);
    call.wantMore();
    return call;
  }

  @Override
  public void onNext(ProduceRequest request) {
    if (inputEnded.get()) {
      return;
    }
    RequestContext context;
    try {
      context = caller.context(request.getForwarded());
    } catch (BrokerException e) {
      close();
      responder.fail(ErrorMapping.status(e.error()));
      return;
    }
    open.incrementAndGet();
    long id = request.getCorrelationId();
    if (throttle.isLimited()) {
      throttle.charge(request.getSerializedSize());
      withinQuota = throttle.whenAllowed(onThrottled);
    }
    var _ =
        appender
            .append(context, ProduceMessages.decode(request, records), this::wantMore)
            .thenAcceptBoth(withinQuota, (result, _) -> respond(id, result));
  }

  @Override
  public void onError(Throwable failure) {
    close();
  }

  @Override
  public void onCompleted() {
    if (inputEnded.compareAndSet(false, true)) {
      countDown();
    }
  }

  /** Fails the stream after the responses to the requests in flight. */
  private void revoked(BrokerError error) {
    revocation = error;
    onCompleted();
  }

  private void respond(long correlationId, AppendResult result) {
    try {
      responder.send(ProduceMessages.encode(correlationId, result));
    } finally {
      countDown();
    }
  }

  private void countDown() {
    if (open.decrementAndGet() == 0) {
      close();
      BrokerError error = revocation;
      if (error == null) {
        responder.complete();
      } else {
        responder.fail(ErrorMapping.status(error));
      }
    }
  }

  private void close() {
    withinQuota.cancel(false);
    appender.close();
  }

  private void sendNotice() {
    if (responses.isReady()) {
      responder.send(THROTTLED);
    }
  }

  private void wantMore() {
    if (!withinQuota.isDone()) {
      var _ = withinQuota.thenRun(this::wantMore);
      return;
    }
    wantsMore.set(true);
    requestMore();
  }

  private void requestMore() {
    // Once per request: a stream that waited twice would take another stream's turn.
    if (responses.isReady() && wantsMore.compareAndSet(true, false)) {
      appender.whenCapacity(() -> responses.request(1));
    }
  }
}
