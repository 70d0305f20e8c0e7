package dev.funes.server.grpc.transport;

import com.google.protobuf.MessageLite;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.RequestContext;
import dev.funes.broker.ResponseMemory;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** Responds to calls that have one request and one response, on the executor. */
public final class UnaryResponder {
  private final Executor executor;

  public UnaryResponder(Executor executor) {
    this.executor = executor;
  }

  /** Runs a broker operation in the context of the current caller. */
  public <T> void call(
      StreamObserver<T> responses,
      boolean forwarded,
      Function<RequestContext, CompletableFuture<T>> operation) {
    respond(responses, () -> operation.apply(GrpcCaller.current().context(forwarded)));
  }

  /** Like {@link #respond}, but cancels the operation's future if the client cancels the call. */
  public <T> void respondOrCancel(
      StreamObserver<T> responses, Supplier<CompletableFuture<T>> call) {
    CompletableFuture<T> result = start(call);
    ((ServerCallStreamObserver<T>) responses).setOnCancelHandler(() -> result.cancel(false));
    finish(responses, result);
  }

  /** Like {@link #respondOrCancel}, and counts the leased records until they are sent. */
  public <T extends MessageLite> void respondWithLeases(
      StreamObserver<T> responses, Supplier<CompletableFuture<T>> call) {
    CompletableFuture<T> result = start(call);
    var _ = result.thenApply(memory(responses, () -> result.cancel(false))::hold);
    finish(responses, result);
  }

  /**
   * Like {@link #respond}, but rejects a large page of records if the node has no memory for it.
   */
  public <T extends MessageLite> void respondWithPage(
      StreamObserver<T> responses, Supplier<CompletableFuture<T>> call) {
    finish(responses, start(call).thenApply(memory(responses, () -> {})::admit));
  }

  /** An exception or a failed future becomes the status of the call. */
  public <T> void respond(StreamObserver<T> responses, Supplier<CompletableFuture<T>> call) {
    if (responses instanceof ServerCallStreamObserver<T> server) {
      // Without a handler, responding to a cancelled call throws.
      server.setOnCancelHandler(() -> {});
    }
    finish(responses, start(call));
  }

  private static ResponseMemory memory(StreamObserver<?> responses, Runnable onCancel) {
    var memory = new ResponseMemory(GrpcCaller.current().context(false).connection());
    var call = (ServerCallStreamObserver<?>) responses;
    call.setOnCloseHandler(memory::close);
    call.setOnCancelHandler(() -> {
      memory.close();
      onCancel.run();
    });
    return memory;
  }

  private static <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> call) {
    try {
      return call.get();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private <T> void finish(StreamObserver<T> responses, CompletableFuture<T> result) {
    var _ =
        result.whenCompleteAsync(
            (response, failure) -> {
              if (result.isCancelled()) {
                responses.onError(
                    ErrorMapping.status(BrokerErrors.unavailable("the call was cancelled")));
              } else if (failure != null) {
                responses.onError(ErrorMapping.status(BrokerErrors.from(failure)));
              } else {
                responses.onNext(response);
                responses.onCompleted();
              }
            },
            executor);
  }
}
