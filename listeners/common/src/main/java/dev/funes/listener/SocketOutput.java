package dev.funes.listener;

import dev.funes.broker.quota.LargeRequests;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the frames of a connection. Frames that are written in one turn of the event loop share a
 * flush. Only the event loop calls it, except where a method says otherwise.
 */
public class SocketOutput {
  /** Consumers get no further deliveries while the client has not read this much. */
  private static final int UNREAD_BYTES_MAX = 512 << 10;

  /**
   * Commands wait while the client has not read this many bytes of responses. Deliveries do not
   * count, because a client with one thread may be unable to read them until it has written.
   */
  private static final int RESPONSE_BYTES_MAX = 1 << 20;

  private static final int BUFFER_BYTES_MAX = 64 << 10;

  /** Writes a range of a message's body in the frames of a protocol. */
  @FunctionalInterface
  public interface BodyFraming {
    BodyFraming NONE = (out, body, from, to) -> out.writeBytes(body, from, to - from);

    void write(ByteBuf out, byte[] body, int from, int to);
  }

  /** A large body, and the frames that follow it. */
  private record Backlog(LargeBody body, List<Runnable> following) {}

  private final Channel socket;
  private final Deque<Backlog> backlogs = new ArrayDeque<>(0);
  private final Runnable drained;
  private final AtomicLong unreadBytes = new AtomicLong();
  private final AtomicBoolean deliveriesWait = new AtomicBoolean();
  private long responseBytes;
  private boolean responsesWait;
  private @Nullable ByteBuf buffer;
  private int bufferedResponseBytes;
  private boolean flushScheduled;
  private boolean closing;
  private boolean muted;
  private long writtenNanos = System.nanoTime();

  /**
   * Creates the output of a socket.
   *
   * @param drained runs on the event loop after bytes have been written to the socket
   */
  public SocketOutput(Channel socket, Runnable drained) {
    this.socket = socket;
    this.drained = drained;
  }

  /** The connection is closing, so consumers must get no more messages. */
  public void stopDeliveries() {
    closing = true;
  }

  /** Writes the last frame of the connection. Other frames are dropped after that. */
  public void writeLast(Consumer<ByteBuf> frame) {
    muted = false;
    write(0, true, frame);
    muted = true;
    closing = true;
  }

  /** Counts bytes that are on their way to this output; negative to undo it. Any thread. */
  public void expect(long bytes) {
    unreadBytes.addAndGet(bytes);
  }

  /** Any thread. */
  public boolean acceptsDeliveries() {
    if (unreadBytes.get() >= UNREAD_BYTES_MAX) {
      deliveriesWait.set(true);
    }
    // Read again, because the event loop may have drained the output before it saw the flag.
    return unreadBytes.get() < UNREAD_BYTES_MAX;
  }

  public boolean acceptsResponses() {
    responsesWait |= responseBytes >= RESPONSE_BYTES_MAX;
    return responseBytes < RESPONSE_BYTES_MAX;
  }

  /** Returns true once when the output accepts again what it has turned away. */
  public boolean hasRecovered() {
    boolean responses = responsesWait && responseBytes < RESPONSE_BYTES_MAX;
    responsesWait &= !responses;
    boolean deliveries = unreadBytes.get() < UNREAD_BYTES_MAX && deliveriesWait.getAndSet(false);
    return responses || deliveries;
  }

  /** False once messages can no longer reach the client. */
  public boolean isOpen() {
    return !closing && socket.isActive();
  }

  public long unreadBytes() {
    return unreadBytes.get();
  }

  /** The memory of the unread bytes. A large body counts once among all connections. */
  public long heldBytes() {
    long bytes = unreadBytes.get();
    for (Backlog each : backlogs) {
      bytes += each.body.sharedBytes() - each.body.remainingBytes();
    }
    return bytes;
  }

  /** True if no frame has been sent for this long. */
  public boolean isIdleFor(long millis) {
    return System.nanoTime() - writtenNanos > TimeUnit.MILLISECONDS.toNanos(millis);
  }

  /**
   * Appends a frame to the output, unless the connection has ended.
   *
   * @param bodyBytes about the size of the frame
   * @param isResponse false for a message to a consumer
   */
  public void write(int bodyBytes, boolean isResponse, Consumer<ByteBuf> frame) {
    if (!socket.isActive() || muted) {
      return;
    }
    if (!flushScheduled) {
      socket.eventLoop().execute(this::flush);
      flushScheduled = true;
    }
    if (buffer == null) {
      buffer = socket.alloc().ioBuffer(bodyBytes + 256);
    }
    int start = buffer.writerIndex();
    frame.accept(buffer);
    int bytes = buffer.writerIndex() - start;
    unreadBytes.addAndGet(bytes);
    if (isResponse) {
      responseBytes += bytes;
      bufferedResponseBytes += bytes;
    }
    if (buffer.readableBytes() >= BUFFER_BYTES_MAX - bytes) {
      writeBuffer();
    }
  }

  /** True if frames may be split, which a WebSocket with text messages does not allow. */
  protected boolean isByteStream() {
    WebSocketStream stream = socket.pipeline().get(WebSocketStream.class);
    return stream == null || !stream.acceptsText();
  }

  /** True if {@link #writeBody} would send a body of this size in pieces. */
  public static boolean isLarge(byte[] body) {
    return body.length >= LargeRequests.BYTES_MIN;
  }

  /** Appends a body to the output. A large one is copied only as the client reads it. */
  public void writeBody(byte[] body, boolean isResponse, BodyFraming framing) {
    if (!isLarge(body)) {
      write(body.length, isResponse, out -> framing.write(out, body, 0, body.length));
    } else if (socket.isActive() && !muted) {
      writeBuffer();
      count(body.length, isResponse ? body.length : 0);
      backlogs.add(new Backlog(new LargeBody(body, isResponse, framing), new ArrayList<>(1)));
      if (backlogs.size() == 1) {
        writePiece();
      }
    }
  }

  /** Each piece follows when the one before has been written, or has failed. */
  private void writePiece() {
    LargeBody body = backlogs.element().body;
    int before = body.remainingBytes();
    ByteBuf piece = body.nextPiece(socket.alloc());
    int bytes = before - body.remainingBytes();
    writtenNanos = System.nanoTime();
    var _ =
        socket
            .writeAndFlush(piece)
            .addListener(
                _ -> {
                  count(-bytes, body.isResponse ? -bytes : 0);
                  // A task, so that a fast client does not keep the event loop to itself.
                  socket.eventLoop().execute(this::continueBacklog);
                });
  }

  private void continueBacklog() {
    Backlog first = backlogs.element();
    if (first.body.remainingBytes() == 0 || !socket.isActive()) {
      backlogs.remove().body.release();
      first.following.forEach(Runnable::run);
      socket.flush();
    }
    if (!backlogs.isEmpty()) {
      writePiece();
    }
    drained.run();
  }

  private void count(long bytes, long ofResponses) {
    unreadBytes.addAndGet(bytes);
    responseBytes += ofResponses;
  }

  private void flush() {
    flushScheduled = false;
    writtenNanos = System.nanoTime();
    writeBuffer();
    socket.flush();
  }

  private void writeBuffer() {
    ByteBuf full = buffer;
    if (full == null) {
      return;
    }
    int bytes = full.readableBytes();
    int responses = bufferedResponseBytes;
    buffer = null;
    bufferedResponseBytes = 0;
    if (backlogs.isEmpty()) {
      send(full, bytes, responses);
    } else {
      backlogs.getLast().following.add(() -> send(full, bytes, responses));
    }
  }

  private void send(ByteBuf frames, int bytes, int responses) {
    var _ =
        socket
            .write(frames)
            .addListener(
                _ -> {
                  count(-bytes, -responses);
                  drained.run();
                });
  }
}
