package dev.funes.server.grpc;

import static org.awaitility.Awaitility.await;

import dev.funes.proto.v1.ConsumeRequest;
import dev.funes.proto.v1.ConsumeResponse;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.ErrorCode;
import dev.funes.proto.v1.OpenConsumer;
import dev.funes.proto.v1.QueueServiceGrpc;
import io.grpc.Channel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** A Consume stream that is never resumed. */
public final class RawQueueConsumer implements StreamObserver<ConsumeResponse> {
  private final ClientCallStreamObserver<ConsumeRequest> requests;
  private final List<Delivery> deliveries = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> opened = new CompletableFuture<>();
  private final CompletableFuture<ErrorCode> ended = new CompletableFuture<>();

  /** Returns once the node has accepted or rejected the stream. */
  public RawQueueConsumer(Channel channel, OpenConsumer.Builder open) {
    requests =
        (ClientCallStreamObserver<ConsumeRequest>) QueueServiceGrpc.newStub(channel).consume(this);
    requests.onNext(ConsumeRequest.newBuilder().setOpen(open).build());
    opened.orTimeout(1, TimeUnit.MINUTES).join();
  }

  public RawQueueConsumer grant(int credit) {
    requests.onNext(ConsumeRequest.newBuilder().setCredit(credit).build());
    return this;
  }

  /** Waits for at least this many deliveries, and returns all. */
  public List<Delivery> awaitDeliveries(int count) {
    await()
        .atMost(Duration.ofMinutes(1))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(2))
        .failFast(() -> ended.isDone() && deliveries.size() < count)
        .until(() -> deliveries.size() >= count);
    return List.copyOf(deliveries);
  }

  /** Waits for the end of the stream. ERROR_CODE_UNSPECIFIED stands for the status OK. */
  public ErrorCode end() {
    return ended.orTimeout(1, TimeUnit.MINUTES).join();
  }

  public ErrorCode leave() {
    requests.onNext(ConsumeRequest.newBuilder().setLeave(true).build());
    return end();
  }

  public void cancel() {
    requests.cancel("the consumer has crashed", null);
  }

  @Override
  public void onNext(ConsumeResponse response) {
    deliveries.addAll(response.getDeliveriesList());
    opened.complete(null);
  }

  @Override
  public void onError(Throwable failure) {
    ended.complete(Statuses.error(failure).getCode());
    opened.complete(null);
  }

  @Override
  public void onCompleted() {
    ended.complete(ErrorCode.ERROR_CODE_UNSPECIFIED);
  }
}
