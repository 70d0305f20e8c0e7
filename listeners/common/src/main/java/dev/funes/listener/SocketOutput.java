package dev.funes.listener;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.broker.quota.SpoolAccount;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the frames of a connection. Frames that are written in one turn of the event loop share a
 * flush. What the socket does not take soon waits in the node's spool, so a client that does not
 * read holds little memory. Only the event loop calls it, except where a method says otherwise.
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

  /** A larger body is copied in pieces of this size, and the socket holds about two pieces. */
  private static final int PIECE_BYTES = 128 << 10;

  /** While memory is tight, the socket holds one piece of this size. */
  private static final int TIGHT_PIECE_BYTES = 16 << 10;

  /** Fewer bytes wait for further frames before they move to the spool. */
  private static final int SPOOLED_BYTES_MIN = 4 << 10;

  /** Writes a range of a message's body in the frames of a protocol. */
  @FunctionalInterface
  public interface BodyFraming {
    BodyFraming NONE = (out, body, from, to) -> out.writeBytes(body, from, to - from);

    void write(ByteBuf out, byte[] body, int from, int to);
  }

  /**
   * The resources of a connection's output.
   *
   * @param isMemoryTight true while the listener's connections must use little memory
   * @param drained runs on the event loop after bytes have been written to the socket
   */
  public record Context(
      Channel socket, SpoolAccount spool, BooleanSupplier isMemoryTight, Runnable drained) {}

  private final Context context;
  private final Channel socket;
  private final Deque<UnsentBytes> backlog = new ArrayDeque<>(0);
  private final AtomicLong unreadBytes = new AtomicLong();
  private final AtomicBoolean deliveriesWait = new AtomicBoolean();

  /** What the socket has taken and not written yet. */
  private long sendingBytes;

  private @Nullable Runnable whenSent;
  private long responseBytes;
  private boolean responsesWait;
  private @Nullable ByteBuf buffer;
  private int bufferedResponseBytes;
  private boolean flushScheduled;
  private boolean closing;
  private boolean muted;
  private long writtenNanos = System.nanoTime();

  public SocketOutput(Context context) {
    this.context = context;
    this.socket = context.socket;
  }

  public SpoolAccount spool() {
    return context.spool;
  }

  /** How many bytes of commands may wait before the connection stops reading. */
  public int readAheadBytes() {
    return isTight() ? TIGHT_PIECE_BYTES : 2 * PIECE_BYTES;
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
    context.spool.expect(bytes);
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

  /** The memory of the unread bytes that are not in the spool. */
  public long heldBytes() {
    return sendingBytes + (buffer == null ? 0 : buffer.capacity());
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
    scheduleFlush();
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
    if (buffer.readableBytes() >= Math.min(BUFFER_BYTES_MAX, pieceBytes()) - bytes) {
      writeBuffer();
    }
  }

  /** True if a body of this size should be sent in pieces. */
  public boolean isLarge(byte[] body) {
    return body.length > pieceBytes();
  }

  /** Appends a body to the output. A large one is copied only as the client reads it. */
  public void writeBody(byte[] body, boolean isResponse, BodyFraming framing) {
    if (!isLarge(body)) {
      write(body.length, isResponse, out -> framing.write(out, body, 0, body.length));
    } else if (socket.isActive() && !muted) {
      append(new UnsentBytes(spool().hold(body), isResponse ? body.length : 0, framing));
    }
  }

  /** Appends a delivery with a large body as one unit, which a WebSocket sends as one message. */
  protected void writeDelivery(byte[] prefix, byte[] body, byte[] suffix) {
    if (socket.isActive() && !muted) {
      append(unsent(body, 0).between(prefix, suffix));
    }
  }

  /**
   * Runs the action once the socket has taken all output, or has closed. One may wait at a time.
   */
  public void whenSent(Runnable action) {
    whenSent = action;
    scheduleFlush();
  }

  private void append(UnsentBytes bytes) {
    writeBuffer();
    count(bytes.remainingBytes(), bytes.responseBytes);
    backlog.add(bytes);
    scheduleFlush();
  }

  private UnsentBytes unsent(byte[] bytes, int responses) {
    return new UnsentBytes(spool().hold(bytes), responses, BodyFraming.NONE)
        .asText(!isByteStream() && ByteBufUtil.isText(Unpooled.wrappedBuffer(bytes), UTF_8));
  }

  /** False for a WebSocket with text messages, each of which must have whole frames. */
  private boolean isByteStream() {
    WebSocketStream stream = socket.pipeline().get(WebSocketStream.class);
    return stream == null || !stream.acceptsText();
  }

  private boolean isTight() {
    return context.isMemoryTight.getAsBoolean();
  }

  private int pieceBytes() {
    return isTight() ? TIGHT_PIECE_BYTES : PIECE_BYTES;
  }

  private boolean socketHasRoom() {
    return sendingBytes == 0 || (sendingBytes < 2 * PIECE_BYTES && !isTight());
  }

  private void count(long bytes, long ofResponses) {
    unreadBytes.addAndGet(bytes);
    responseBytes += ofResponses;
  }

  private void scheduleFlush() {
    if (!flushScheduled && !socket.eventLoop().isShutdown()) {
      flushScheduled = true;
      socket.eventLoop().execute(this::flush);
    }
  }

  /** Fills the socket once, so that a fast client does not keep the event loop to itself. */
  private void flush() {
    flushScheduled = false;
    writtenNanos = System.nanoTime();
    while (!backlog.isEmpty() && (socketHasRoom() || !socket.isActive())) {
      sendPiece(backlog.element());
    }
    if (buffer != null
        && (buffer.readableBytes() >= SPOOLED_BYTES_MIN
            || (backlog.isEmpty() && socketHasRoom()))) {
      writeBuffer();
    }
    socket.flush();
    Runnable action = whenSent;
    if (action != null && !hasUnsent()) {
      whenSent = null;
      action.run();
    }
  }

  private boolean hasUnsent() {
    return buffer != null || !backlog.isEmpty();
  }

  private void sendPiece(UnsentBytes first) {
    int before = first.remainingBytes();
    boolean isFirst = !first.isStarted();
    ByteBuf piece = nextPiece(first);
    if (piece == null || first.isDone()) {
      backlog.remove().release();
    }
    if (piece == null) {
      count(-before, -first.responseBytes);
      context.drained.run();
      return;
    }
    send(
        isByteStream()
            ? piece
            : new WebSocketStream.Fragment(piece, first.isText(), isFirst, first.isDone()),
        before - first.remainingBytes(),
        first.isDone() ? first.responseBytes : 0);
  }

  /** Returns null if the socket has closed. */
  private @Nullable ByteBuf nextPiece(UnsentBytes first) {
    try {
      return socket.isActive() ? first.nextPiece(socket.alloc(), pieceBytes()) : null;
    } catch (UncheckedIOException e) {
      socket.pipeline().fireExceptionCaught(e);
      var _ = socket.close();
      return null;
    }
  }

  private void writeBuffer() {
    ByteBuf full = buffer;
    if (full == null) {
      return;
    }
    int responses = bufferedResponseBytes;
    buffer = null;
    bufferedResponseBytes = 0;
    if (backlog.isEmpty() && !socketHasRoom()) {
      socket.flush();
    }
    if (!full.isReadable()) {
      full.release();
    } else if (backlog.isEmpty() && socketHasRoom()) {
      send(full, full.readableBytes(), responses);
    } else {
      backlog.add(unsent(ByteBufUtil.getBytes(full), responses));
      full.release();
    }
  }

  private void send(Object frames, int bytes, int responses) {
    sendingBytes += bytes;
    var _ =
        socket
            .write(frames)
            .addListener(_ -> {
              sendingBytes -= bytes;
              count(-bytes, -responses);
              if (hasUnsent()) {
                scheduleFlush();
              }
              context.drained.run();
            });
  }
}
