package dev.funes.server.grpc.transport;

import dev.funes.broker.BrokerErrors;
import dev.funes.concurrent.CoalescingTask;
import dev.funes.concurrent.SerialExecutor;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Sends the responses of one stream one at a time, on an executor. Thread-safe. If responses are
 * large and come from apply threads, use an executor with its own threads instead of a direct one.
 */
public final class SerialResponder<T> {
  private final StreamObserver<T> responses;
  private final Consumer<Throwable> onAbort;
  private final SerialExecutor executor;
  private boolean aborted; // Only the executor uses it.

  /**
   * Creates a responder that fails the stream if sending throws unexpectedly.
   *
   * @param onAbort then releases the call's resources, on the sending thread. gRPC does not run the
   *     cancel handler of a call that the server has closed
   */
  public SerialResponder(
      StreamObserver<T> responses, Executor threads, Consumer<Throwable> onAbort) {
    this.responses = responses;
    this.onAbort = onAbort;
    this.executor =
        new SerialExecutor("gRPC response", threads, CoalescingTask.NEVER_YIELD, this::abort);
  }

  public void send(T response) {
    enqueue(() -> responses.onNext(response));
  }

  /** Completes the stream after all earlier responses. */
  public void complete() {
    enqueue(responses::onCompleted);
  }

  /** Fails the stream after all earlier responses. */
  public void fail(Throwable failure) {
    enqueue(() -> responses.onError(failure));
  }

  private void enqueue(Runnable action) {
    executor.execute(() -> {
      if (!aborted) {
        run(action);
      }
    });
  }

  private void abort(Throwable failure) {
    aborted = true;
    try {
      onAbort.accept(failure);
    } finally {
      run(() -> responses.onError(ErrorMapping.status(BrokerErrors.fromReported(failure))));
    }
  }

  private static void run(Runnable action) {
    try {
      action.run();
    } catch (IllegalStateException closed) {
      // A malformed request has already closed the call, so the response is dropped.
    }
  }
}
