package dev.funes.server.grpc.transport;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Adapts the response of a unary call to a future. */
public final class FutureObserver<T> implements StreamObserver<T> {
  private final CompletableFuture<T> response = new CompletableFuture<>();

  private FutureObserver() {}

  public static <T> CompletableFuture<T> call(Consumer<StreamObserver<T>> call) {
    FutureObserver<T> observer = new FutureObserver<>();
    call.accept(observer);
    return observer.response;
  }

  @Override
  public void onNext(T value) {
    response.complete(value);
  }

  @Override
  public void onError(Throwable failure) {
    response.completeExceptionally(failure);
  }

  @Override
  public void onCompleted() {
    response.completeExceptionally(
        new BrokerException(
            BrokerErrors.unavailable("the other node ended the call without a response")));
  }
}
