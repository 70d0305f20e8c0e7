package dev.funes.mqtt.session;

import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.funes.mqtt.wire.MqttException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a client's publishes, subscription changes and DISCONNECT in order. Acknowledgements and
 * pings do not wait here, so they pass a throttled publisher. Only the event loop calls it.
 */
final class MqttCommandQueue {

  /** Roughly the heap that a command takes besides the bytes of its packet. */
  private static final int OVERHEAD_BYTES = 256;

  private record Command(int bytes, Supplier<CompletableFuture<?>> action) {}

  private final MqttSessionContext link;
  private final Deque<Command> waiting = new ArrayDeque<>(1);
  private long waitingBytes;
  private boolean running;
  private boolean aborted;
  private @Nullable CompletableFuture<Void> drained;

  MqttCommandQueue(MqttSessionContext link) {
    this.link = link;
  }

  /** The next command starts when the action's future completes. A failure ends the connection. */
  void add(int packetBytes, Supplier<CompletableFuture<?>> action) {
    if (!aborted) {
      waiting.add(new Command(packetBytes + OVERHEAD_BYTES, action));
      waitingBytes += packetBytes + OVERHEAD_BYTES;
      run();
    }
  }

  long waitingBytes() {
    return waitingBytes;
  }

  /** Completes when no command is left, or when they were aborted. */
  CompletableFuture<Void> drain() {
    if (drained == null) {
      drained = new CompletableFuture<>();
    }
    CompletableFuture<Void> result = drained;
    run();
    return result;
  }

  /** Drops the commands that have not started, and all later ones. */
  void abort() {
    aborted = true;
    waiting.clear();
    waitingBytes = 0;
    run();
  }

  private void run() {
    while (!running && !waiting.isEmpty()) {
      Command command = waiting.remove();
      waitingBytes -= command.bytes;
      running = true;
      CompletableFuture<?> result;
      try {
        result = command.action.get();
      } catch (MqttException e) {
        result = failedFuture(e);
      }
      if (result.state() == Future.State.SUCCESS) {
        running = false;
      } else {
        var _ = result.whenCompleteAsync((_, failure) -> done(failure), link.loop());
      }
    }
    if (drained != null && (aborted || !running)) {
      drained.complete(null);
    }
  }

  private void done(@Nullable Throwable failure) {
    if (failure != null) {
      link.fail(failure);
    }
    running = false;
    run();
  }
}
