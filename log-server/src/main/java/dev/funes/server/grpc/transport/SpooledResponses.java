package dev.funes.server.grpc.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.quota.Spool;
import dev.funes.broker.quota.SpoolAccount;
import dev.funes.proto.v1.ResponsePart;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends the responses of a stream in order. gRPC buffers a whole message until the client has read
 * it, so a large one waits in the node's spool instead, and is sent in parts. Thread-safe.
 *
 * @param <R> the response type
 */
public final class SpooledResponses<R extends MessageLite> {
  /** For a client that does not accept parts. */
  public static final int NEVER = Integer.MAX_VALUE;

  private static final int PART_BYTES = 256 << 10;

  /** Sends some of what waits, and returns true if that was the rest. */
  private interface Unsent {
    boolean sendNext();
  }

  private final ServerCallStreamObserver<R> stream;
  private final int spooledBytesMin;
  private final Function<ResponsePart, R> withPart;
  private final Consumer<BrokerError> abort;
  private final SpoolAccount account;
  private final Queue<Unsent> unsent = new ArrayDeque<>(1);
  private volatile boolean waits;
  private boolean ended;

  /**
   * Sends nothing yet.
   *
   * @param spooledBytesMin the size from which a response is sent in parts
   * @param abort ends the call with an error. Any thread
   */
  public SpooledResponses(
      ServerCallStreamObserver<R> stream,
      Spool spool,
      int spooledBytesMin,
      Function<ResponsePart, R> withPart,
      Consumer<BrokerError> abort) {
    this.stream = stream;
    this.spooledBytesMin = spooledBytesMin;
    this.withPart = withPart;
    this.abort = abort;
    this.account = spool.open(reason -> abort.accept(closed(reason)));
  }

  public boolean isSpooled() {
    return spooledBytesMin != NEVER;
  }

  public boolean isReady() {
    return !waits && stream.isReady();
  }

  public synchronized void send(R response) {
    if (ended) {
      return;
    }
    if (response.getSerializedSize() < spooledBytesMin) {
      inTurn(() -> stream.onNext(response));
    } else {
      unsent.add(new Parts(account.hold(response.toByteArray())));
      drain();
    }
  }

  /** Ends the stream after the earlier responses. */
  public synchronized void complete() {
    if (!ended) {
      ended = true;
      inTurn(stream::onCompleted);
    }
  }

  /** Drops what has not been sent. Returns false if the stream has ended already. */
  public synchronized boolean discard() {
    boolean wasOpen = !ended || !unsent.isEmpty();
    ended = true;
    unsent.clear();
    account.close();
    return wasOpen;
  }

  /** Call it when the stream becomes ready. */
  public synchronized void drain() {
    try {
      while (!unsent.isEmpty() && stream.isReady()) {
        if (unsent.element().sendNext()) {
          unsent.poll();
        }
      }
    } catch (UncheckedIOException e) {
      BrokerError error = closed("its response could not be read: " + e.getMessage());
      Thread.startVirtualThread(() -> abort.accept(error)); // Not under this lock.
    }
    waits = !unsent.isEmpty();
  }

  private void inTurn(Runnable action) {
    if (unsent.isEmpty()) {
      action.run();
    } else {
      unsent.add(() -> {
        action.run();
        return true;
      });
    }
  }

  private static BrokerError closed(String reason) {
    return BrokerErrors.unavailable("the node ended the stream, because " + reason);
  }

  private final class Parts implements Unsent {
    private final SpoolAccount.Bytes bytes;
    private int position;

    Parts(SpoolAccount.Bytes bytes) {
      this.bytes = bytes;
    }

    @Override
    public boolean sendNext() {
      int length = Math.min(PART_BYTES, bytes.length() - position);
      ByteString data = UnsafeByteOperations.unsafeWrap(bytes.read(position, length));
      position += length;
      stream.onNext(
          withPart.apply(
              ResponsePart.newBuilder().setTotalBytes(bytes.length()).setData(data).build()));
      if (position == bytes.length()) {
        bytes.close();
      }
      return position == bytes.length();
    }
  }
}
