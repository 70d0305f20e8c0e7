package dev.funes.server.grpc.transport;

import io.grpc.stub.StreamObserver;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends the responses of one stream one at a time, on an executor. Thread-safe. If responses are
 * large and come from apply threads, use an executor with its own threads instead of a direct one.
 */
public final class SerialResponder<T> {
  private final StreamObserver<T> responses;
  private final Executor executor;
  private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger queued = new AtomicInteger();

  public SerialResponder(StreamObserver<T> responses, Executor executor) {
    this.responses = responses;
    this.executor = executor;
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
    queue.add(action);
    if (queued.getAndIncrement() == 0) {
      try {
        executor.execute(this::drain);
      } catch (RejectedExecutionException e) {
        queue.clear(); // The server is shutting down, which closes its streams.
      }
    }
  }

  private void drain() {
    int taken = queued.get();
    while (taken != 0) {
      for (int i = 0; i < taken; i++) {
        Runnable action = queue.poll();
        if (action != null) {
          run(action);
        }
      }
      taken = queued.addAndGet(-taken);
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
