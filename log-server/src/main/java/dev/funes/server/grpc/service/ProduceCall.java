package dev.funes.server.grpc.service;

import dev.funes.broker.AppendResult;
import dev.funes.broker.Appender;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.LogApi;
import dev.funes.broker.RequestContext;
import dev.funes.broker.quota.ConnectionThrottle;
import dev.funes.broker.quota.LargeRequests;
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
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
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

  /** Runs on the JDK's timer thread, because a notice only queues for the event loop. */
  private static final Executor NEXT_NOTICE =
      CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS, Runnable::run);

  private final GrpcCaller caller;
  private final Appender appender;
  private final KeyRouting keys;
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
  private volatile @Nullable AnnouncedBatch announced;

  private ProduceCall(
      LogApi log,
      KeyRouting keys,
      RecordMessages records,
      ServerCallStreamObserver<ProduceResponse> responses,
      boolean notices) {
    this.caller = GrpcCaller.current();
    this.appender = log.openAppender(caller.context(false));
    this.keys = keys;
    this.records = records;
    this.responses = responses;
    // Sending only queues for the event loop.
    this.responder = new SerialResponder<>(responses, Runnable::run, this::onError);
    this.throttle = caller.context(false).produceThrottle();
    this.onThrottled = notices ? this::sendNotice : () -> {};
    this.withinQuota = throttle.whenAllowed(onThrottled);
  }

  static StreamObserver<ProduceRequest> open(
      LogApi log,
      KeyRouting keys,
      RecordMessages records,
      ServerCallStreamObserver<ProduceResponse> responses,
      boolean notices) {
    ProduceCall call = new ProduceCall(log, keys, records, responses, notices);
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
    try {
      AnnouncedBatch incomplete = announced;
      if (incomplete != null) {
        addPart(incomplete, request);
      } else if (request.hasBatchBytes()) {
        announce(request);
      } else {
        append(request);
      }
    } catch (BrokerException e) {
      fail(e.error());
    }
  }

  private void announce(ProduceRequest request) {
    RequestContext context = caller.context(request.getForwarded());
    AnnouncedBatch batch = new AnnouncedBatch(request);
    BrokerError tooLarge = records.sizeError(request.getBatchBytes());
    if (tooLarge == null) {
      batch.reserve(context.connection().quota(), new PartReader());
    } else {
      responder.send(
          ProduceMessages.encode(request.getCorrelationId(), new AppendResult.Failed(tooLarge)));
      responses.request(1);
    }
    announced = batch;
    if (inputEnded.get()) {
      batch.close(); // The stream was revoked meanwhile.
    }
  }

  private void addPart(AnnouncedBatch batch, ProduceRequest part) {
    if (!batch.add(part)) {
      responses.request(1);
      return;
    }
    announced = null;
    try (batch) { // From now on, the batch counts as an append in flight.
      ProduceRequest whole = batch.request();
      if (whole == null) {
        wantMore();
      } else {
        append(whole);
      }
    }
  }

  /** Reads the parts of a batch once the node has the memory for it. */
  private final class PartReader implements LargeRequests.Reader {
    @Override
    public void granted() {
      responses.request(1);
    }

    @Override
    public void stillWaiting() {
      onThrottled.run();
    }

    @Override
    public void overdue() {
      fail(BrokerErrors.unavailable("the stream was closed because " + LargeRequests.TOO_SLOW));
    }
  }

  private void fail(BrokerError error) {
    close();
    responder.fail(ErrorMapping.status(error));
  }

  private void append(ProduceRequest request) {
    RequestContext context = caller.context(request.getForwarded());
    open.incrementAndGet();
    long id = request.getCorrelationId();
    if (throttle.isLimited()) {
      throttle.charge(request.getSerializedSize());
      withinQuota = throttle.whenAllowed(onThrottled);
    }
    if (KeyRouting.applies(request)) {
      appendByKey(context, request);
      return;
    }
    CompletableFuture<AppendResult> appended =
        appender.append(context, ProduceMessages.decode(request, records), this::wantMore);
    var _ =
        appended.thenAcceptBoth(
            withinQuota, (result, _) -> respond(ProduceMessages.encode(id, result)));
    if (request.getBatch().size() >= LargeRequests.BYTES_MIN) {
      sendNoticesUntil(appended);
    }
  }

  /** The next request is read only once this one is queued, so they keep their order. */
  private void appendByKey(RequestContext context, ProduceRequest request) {
    long id = request.getCorrelationId();
    var _ =
        keys.route(context, request)
            .thenCompose(routed ->
                appender
                    .append(context, ProduceMessages.decode(routed, records), this::wantMore)
                    .thenApply(result -> {
                      ProduceResponse.Builder response =
                          ProduceMessages.encode(id, result).toBuilder();
                      if (response.hasAppended()) {
                        response.getAppendedBuilder().setPartition(routed.getPartition());
                      }
                      return response.build();
                    }))
            .exceptionally(failure -> {
              wantMore();
              return ProduceMessages.encode(
                  id, new AppendResult.Failed(BrokerErrors.from(failure)));
            })
            .thenAcceptBoth(withinQuota, (response, _) -> respond(response));
  }

  /** A large batch gives way to small ones, so it can take longer than the client's timeout. */
  private void sendNoticesUntil(CompletableFuture<?> appended) {
    NEXT_NOTICE.execute(() -> {
      if (!appended.isDone() && !responses.isCancelled()) {
        onThrottled.run();
        sendNoticesUntil(appended);
      }
    });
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

  private void respond(ProduceResponse response) {
    try {
      responder.send(response);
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
    inputEnded.set(true);
    withinQuota.cancel(false);
    appender.close();
    AnnouncedBatch incomplete = announced;
    if (incomplete != null) {
      incomplete.close();
    }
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
