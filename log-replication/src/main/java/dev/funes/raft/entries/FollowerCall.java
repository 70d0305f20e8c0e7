package dev.funes.raft.entries;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * The follower's end of a gRPC call whose messages travel over a dedicated TCP connection. The gRPC
 * call stays open to carry the final status.
 */
final class FollowerCall
    extends SimpleForwardingServerCall<AppendEntriesRequestProto, AppendEntriesReplyProto> {

  private final Runnable onEnd;
  private final AtomicBoolean closed = new AtomicBoolean();

  /** Serializes the callbacks into Ratis, which come from gRPC's threads and the reader thread. */
  private final ReentrantLock listenerLock = new ReentrantLock();

  private ServerCall.@Nullable Listener<AppendEntriesRequestProto> listener;
  private boolean ended; // Guarded by listenerLock.
  private volatile @Nullable MessageConnection connection;

  /**
   * @param onEnd called at least once when the call no longer expects a connection
   */
  FollowerCall(
      ServerCall<AppendEntriesRequestProto, AppendEntriesReplyProto> call, Runnable onEnd) {
    super(call);
    this.onEnd = onEnd;
  }

  /** Starts the call and returns the listener to give to gRPC. */
  ServerCall.Listener<AppendEntriesRequestProto> start(
      ServerCallHandler<AppendEntriesRequestProto, AppendEntriesReplyProto> next,
      Metadata headers) {
    ServerCall.Listener<AppendEntriesRequestProto> ratisListener = next.startCall(this, headers);
    listener = ratisListener;
    return new SimpleForwardingServerCallListener<>(ratisListener) {

      @Override
      public void onHalfClose() {
        notifyListener(super::onHalfClose);
      }

      @Override
      public void onCancel() {
        end(super::onCancel);
      }

      @Override
      public void onComplete() {
        end(super::onComplete);
      }
    };
  }

  /** Reads and delivers messages on the calling thread until the connection closes. */
  void run(MessageConnection incoming) {
    connection = incoming;
    Status status = Status.UNAVAILABLE.withDescription("the replication stream has ended");
    try {
      while (!isClosed()) {
        AppendEntriesRequestProto message = incoming.receive(AppendEntriesRequestProto.parser());
        if (message == null) {
          break;
        }
        notifyListener(() -> {
          if (listener != null) {
            listener.onMessage(message);
          }
        });
      }
    } catch (IOException e) {
      status = status.withCause(e).withDescription("the replication stream failed: " + e);
    } catch (RuntimeException e) {
      status =
          Status.INTERNAL.withCause(e).withDescription("failed to process Raft log entries: " + e);
    } finally {
      close(status, new Metadata());
    }
  }

  private boolean isClosed() {
    return closed.get();
  }

  private void notifyListener(Runnable callback) {
    listenerLock.lock();
    try {
      if (!ended) {
        callback.run();
      }
    } finally {
      listenerLock.unlock();
    }
  }

  private void end(Runnable callback) {
    closed.set(true);
    disconnect();
    listenerLock.lock();
    try {
      if (!ended) {
        ended = true;
        callback.run();
      }
    } finally {
      listenerLock.unlock();
    }
  }

  private void disconnect() {
    onEnd.run();
    MessageConnection open = connection;
    if (open != null) {
      open.close();
    }
  }

  /** Does nothing, because no messages arrive through gRPC. */
  @Override
  public void request(int messages) {}

  /** Does nothing, because the handshake has already sent the headers. */
  @Override
  public void sendHeaders(Metadata headers) {}

  @Override
  public void sendMessage(AppendEntriesReplyProto reply) {
    MessageConnection open = connection;
    if (open == null || isClosed()) {
      return; // gRPC also drops messages once the peer is gone.
    }
    try {
      open.send(reply);
    } catch (IOException e) {
      close(
          Status.UNAVAILABLE.withCause(e).withDescription("failed to send a response: " + e),
          new Metadata());
    }
  }

  @Override
  public void close(Status status, Metadata trailers) {
    if (closed.compareAndSet(false, true)) {
      super.close(status, trailers);
    }
    disconnect();
  }
}
