package dev.funes.client;

import dev.funes.proto.ProduceParts;
import dev.funes.proto.ThrottleNotices;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.proto.v1.ProduceRequest;
import dev.funes.proto.v1.ProduceResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A Produce stream with one request. Its timeout restarts with every throttle notice. */
final class SingleProduceCall implements StreamObserver<ProduceResponse> {
  private final Runnable throttled;
  private final CompletableFuture<ProduceResponse> result = new CompletableFuture<>();
  private ProduceResponse response = ProduceResponse.getDefaultInstance();
  private volatile long lastResponseNanos = System.nanoTime();

  private SingleProduceCall(Runnable throttled) {
    this.throttled = throttled;
  }

  /**
   * Sends the request and waits for its response.
   *
   * @param throttled runs on the network thread for every throttle notice
   * @throws StatusRuntimeException if the call fails, times out or is interrupted
   */
  static ProduceResponse send(
      Channel channel, ProduceRequest request, Duration timeout, Runnable throttled) {
    ClientCall<ProduceRequest, ProduceResponse> call =
        ThrottleNotices.request(channel)
            .newCall(LogServiceGrpc.getProduceMethod(), CallOptions.DEFAULT);
    SingleProduceCall responses = new SingleProduceCall(throttled);
    StreamObserver<ProduceRequest> requests = ClientCalls.asyncBidiStreamingCall(call, responses);
    ProduceParts.send(request, requests::onNext);
    requests.onCompleted();
    try {
      return responses.await(timeout.toNanos());
    } catch (ExecutionException e) {
      throw Status.fromThrowable(e).asRuntimeException(Status.trailersFromThrowable(e));
    } catch (TimeoutException e) {
      call.cancel("no response in time", null);
      throw Status.DEADLINE_EXCEEDED.asRuntimeException();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      call.cancel("interrupted", e);
      throw Status.CANCELLED.withDescription("interrupted").asRuntimeException();
    }
  }

  private ProduceResponse await(long timeoutNanos)
      throws ExecutionException, InterruptedException, TimeoutException {
    while (true) {
      long since = lastResponseNanos;
      try {
        return result.get(timeoutNanos - (System.nanoTime() - since), TimeUnit.NANOSECONDS);
      } catch (TimeoutException e) {
        if (lastResponseNanos == since) {
          throw e;
        }
      }
    }
  }

  @Override
  public void onNext(ProduceResponse next) {
    if (next.getThrottled()) {
      lastResponseNanos = System.nanoTime();
      throttled.run();
    } else {
      response = next;
    }
  }

  @Override
  public void onError(Throwable failure) {
    result.completeExceptionally(failure);
  }

  @Override
  public void onCompleted() {
    result.complete(response);
  }
}
