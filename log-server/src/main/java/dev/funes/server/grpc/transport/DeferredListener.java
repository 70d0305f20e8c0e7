package dev.funes.server.grpc.transport;

import io.grpc.ServerCall;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the events of a call until its handler starts. They are few, because gRPC delivers no
 * message before the handler asks for one.
 */
final class DeferredListener<Q> extends ServerCall.Listener<Q> {
  private final List<Consumer<ServerCall.Listener<Q>>> early = new ArrayList<>();
  private volatile ServerCall.@Nullable Listener<Q> handler;

  /** Starts the handler. Call it once, from any thread. Concurrent events wait until it returns. */
  synchronized void start(Supplier<ServerCall.Listener<Q>> starter) {
    ServerCall.Listener<Q> started = starter.get();
    try {
      early.forEach(event -> event.accept(started));
    } finally {
      handler = started;
    }
  }

  @Override
  public void onMessage(Q message) {
    deliver(listener -> listener.onMessage(message));
  }

  @Override
  public void onHalfClose() {
    deliver(ServerCall.Listener::onHalfClose);
  }

  @Override
  public void onCancel() {
    deliver(ServerCall.Listener::onCancel);
  }

  @Override
  public void onComplete() {
    deliver(ServerCall.Listener::onComplete);
  }

  @Override
  public void onReady() {
    deliver(ServerCall.Listener::onReady);
  }

  private void deliver(Consumer<ServerCall.Listener<Q>> event) {
    ServerCall.Listener<Q> target = handler;
    if (target == null) {
      synchronized (this) {
        target = handler;
        if (target == null) {
          early.add(event);
          return;
        }
      }
    }
    event.accept(target);
  }
}
