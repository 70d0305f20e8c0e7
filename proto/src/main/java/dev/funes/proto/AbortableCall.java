package dev.funes.proto;

import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;

/**
 * A call that an interceptor may end from any thread. gRPC throws on a write to a cancelled call,
 * but the writer cannot know of this cancellation. Its writes are dropped, as on a broken
 * connection.
 */
public class AbortableCall<Q, R> extends SimpleForwardingClientCall<Q, R> {
  private volatile boolean aborted;

  public AbortableCall(ClientCall<Q, R> call) {
    super(call);
  }

  public final void abort(String reason) {
    aborted = true;
    cancel(reason, null);
  }

  public final boolean isAborted() {
    return aborted;
  }

  @Override
  public final void sendMessage(Q message) {
    write(() -> super.sendMessage(message));
  }

  @Override
  public final void halfClose() {
    write(super::halfClose);
  }

  private void write(Runnable write) {
    try {
      write.run();
    } catch (IllegalStateException e) {
      if (!aborted) {
        throw e;
      }
    }
  }
}
