package dev.funes.client;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Reports what one blocking call and its retries are waiting for. */
final class CallWait implements AutoCloseable {
  private record Attempt(ServerAddress address, ManagedChannel channel) {}

  private final Future<?> polling;
  private volatile @Nullable Attempt attempt;
  // The last error that a node returned, which is more specific than the channel state.
  private volatile @Nullable String reason;

  CallWait(NodeConnections connections, WaitListener listener) {
    this.polling = WaitReporter.poll(connections, listener, this::describe);
  }

  void trying(ServerAddress address, ManagedChannel channel) {
    attempt = new Attempt(address, channel);
  }

  void failed(ServerAddress address, CallFailure failure) {
    reason = failure.fromNode() ? WaitReporter.describe(address, failure) : null;
  }

  private @Nullable String describe() {
    String known = reason;
    Attempt current = attempt;
    if (known != null || current == null) {
      return known;
    }
    boolean connected = current.channel().getState(false) == ConnectivityState.READY;
    return (connected ? "a response from " : "a connection to ") + current.address();
  }

  @Override
  public void close() {
    polling.cancel(false);
  }
}
