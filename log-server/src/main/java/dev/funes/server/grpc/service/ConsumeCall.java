package dev.funes.server.grpc.service;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.QueueApi;
import dev.funes.broker.QueueSession;
import dev.funes.broker.QueueSink;
import dev.funes.broker.RequestContext;
import dev.funes.proto.v1.ConsumeRequest;
import dev.funes.proto.v1.ConsumeResponse;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.OpenConsumer;
import dev.funes.server.grpc.transport.ErrorMapping;
import dev.funes.server.grpc.transport.GrpcCaller;
import dev.funes.server.grpc.transport.SpooledResponses;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Adapts one Consume stream to a {@link QueueSession}. It reads the request after {@code open} only
 * once the session exists.
 */
final class ConsumeCall implements StreamObserver<ConsumeRequest>, QueueSink {
  private static final int CREDIT_MAX = 10_000;

  /** Allows the next response to be buffered while the client reads one. */
  private static final int UNSENT_BYTES_MAX = 1 << 20;

  private static final int SPOOLED_BYTES_MIN = 512 << 10;

  private final QueueApi queues;
  private final RequestContext context;
  private final ServerCallStreamObserver<ConsumeResponse> responses;

  /** Replaced when the first request tells whether the client accepts parts. */
  private volatile SpooledResponses<ConsumeResponse> output;

  // Guarded by this, which also serializes the responses.
  private @Nullable QueueSession session;
  private boolean opened;
  private boolean leaving;
  private boolean ended;

  private ConsumeCall(QueueApi queues, ServerCallStreamObserver<ConsumeResponse> responses) {
    this.queues = queues;
    this.context = GrpcCaller.current().context(false);
    this.responses = responses;
    this.output = output(SpooledResponses.NEVER);
  }

  private SpooledResponses<ConsumeResponse> output(int spooledBytesMin) {
    return new SpooledResponses<>(
        responses,
        context.connection().quota().spool(),
        spooledBytesMin,
        part -> ConsumeResponse.newBuilder().setPart(part).build(),
        this::fail);
  }

  static ConsumeCall start(QueueApi queues, ServerCallStreamObserver<ConsumeResponse> responses) {
    ConsumeCall call = new ConsumeCall(queues, responses);
    responses.disableAutoRequest();
    responses.setOnReadyThreshold(UNSENT_BYTES_MAX);
    responses.setOnReadyHandler(call::onReady);
    responses.setOnCancelHandler(() -> call.end(() -> {}));
    responses.setOnCloseHandler(() -> call.end(() -> {}));
    responses.request(1);
    return call;
  }

  @Override
  public synchronized void onNext(ConsumeRequest request) {
    if (ended || leaving) {
      return;
    }
    if (session == null) {
      if (request.hasOpen()) {
        open(request.getOpen());
      } else {
        fail(BrokerErrors.invalid("open", "the first request must be open"));
      }
    } else if (request.hasCredit()) {
      grant(session, request.getCredit());
    } else if (request.getLeave()) {
      leaving = true;
      responses.request(1); // So that gRPC notices the end of the requests.
      var _ = session.leave().thenRun(() -> end(responses::onCompleted));
    } else {
      fail(BrokerErrors.invalid("request", "a request after the first must be credit or leave"));
    }
  }

  @Override
  public void onError(Throwable failure) {
    end(() -> {});
  }

  /** A client that has nothing more to send still gets the records that it has credit for. */
  @Override
  public synchronized void onCompleted() {
    if (!opened) {
      fail(BrokerErrors.invalid("open", "the first request must be open"));
    }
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
  public void deliver(List<Delivery> deliveries) {
    send(ConsumeResponse.newBuilder().addAllDeliveries(deliveries).build());
  }

  @Override
  public void fail(BrokerError error) {
    end(() -> responses.onError(ErrorMapping.status(error)));
  }

  private void open(OpenConsumer open) {
    opened = true;
    if (open.getAcceptsParts()) {
      output = output(SPOOLED_BYTES_MIN);
    }
    var _ =
        CompletableFuture.completedFuture(open)
            .thenCompose(_ -> queues.consume(context, open, this))
            .whenComplete((started, failure) -> {
              if (failure == null) {
                begin(started);
              } else {
                fail(BrokerErrors.from(failure));
              }
            });
  }

  private synchronized void begin(QueueSession started) {
    if (ended) {
      started.detach();
      return;
    }
    session = started;
    send(ConsumeResponse.newBuilder().setQueue(started.queue()).build());
    responses.request(1);
  }

  private void grant(QueueSession to, int credit) {
    if (credit < 1 || credit > CREDIT_MAX) {
      String message = "credit must be 1 to %d, was %d".formatted(CREDIT_MAX, credit);
      fail(BrokerErrors.overLimit(ErrorCode.INVALID_ARGUMENT, "credit", message, CREDIT_MAX));
      return;
    }
    to.grant(credit);
    responses.request(1);
  }

  private synchronized void onReady() {
    output.drain();
    if (session != null) {
      session.onReady();
    }
  }

  private synchronized void send(ConsumeResponse response) {
    if (!ended) {
      output.send(response);
    }
  }

  private synchronized void end(Runnable lastCall) {
    if (!ended) {
      ended = true;
      output.discard();
      if (session != null) {
        session.detach();
      }
      lastCall.run();
    }
  }
}
