package dev.funes.raft.entries;

import dev.funes.concurrent.Scheduler;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges protobuf messages over a TCP connection, each prefixed with its length as four
 * big-endian bytes. Any thread may send and one thread may receive; both block. If a write blocks
 * for {@link #STUCK_MILLIS}, the peer counts as stalled and the connection is closed.
 */
final class MessageConnection implements Closeable {

  private static final Logger LOG = LoggerFactory.getLogger(MessageConnection.class);

  static final int STUCK_MILLIS = 5_000;
  private static final int BUFFER_BYTES_MIN = 4 << 10;
  private static final int BUFFER_BYTES_MAX = 256 << 10;
  private static final int ENCODER_BYTES = 512;
  private static final int WATCH_MILLIS = 500;

  private static final Set<MessageConnection> OPEN = ConcurrentHashMap.newKeySet();

  static {
    new Scheduler("funes-entries-watch")
        .every("close stuck connections", WATCH_MILLIS, MessageConnection::closeStuck);
  }

  private final EntrySocket socket;
  private final int messageBytesMax;
  private final ReentrantLock sendLock = new ReentrantLock();
  private final OutputStream encoded = new EncoderOutput();
  private ByteBuffer out;
  private ByteBuffer in;
  private volatile long writingSince; // System.nanoTime(), or 0 while no write is in progress

  /**
   * @param socket is closed with this connection
   * @param messageBytesMax receiving a larger message fails
   */
  MessageConnection(EntrySocket socket, int messageBytesMax) {
    this.socket = socket;
    this.messageBytesMax = messageBytesMax;
    this.out = socket.allocate(BUFFER_BYTES_MIN);
    this.in = socket.allocate(BUFFER_BYTES_MIN).flip();
    OPEN.add(this);
  }

  void send(MessageLite message) throws IOException {
    int sizeBytes = message.getSerializedSize();
    boolean sent = false;
    sendLock.lock();
    try {
      out = ensureCapacity(out, sizeBytes).clear();
      out.putInt(sizeBytes);
      CodedOutputStream coder = CodedOutputStream.newInstance(encoded, ENCODER_BYTES);
      message.writeTo(coder);
      coder.flush();
      write();
      sent = true;
    } finally {
      sendLock.unlock();
      if (!sent) {
        close(); // A partial message may have been sent.
      }
    }
  }

  /** Buffers the protobuf encoder's output, which consists mostly of entire payload arrays. */
  private final class EncoderOutput extends OutputStream {

    @Override
    public void write(int b) throws IOException {
      if (!out.hasRemaining()) {
        MessageConnection.this.write();
      }
      out.put((byte) b);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      for (int done = 0; done < length; ) {
        if (!out.hasRemaining()) {
          MessageConnection.this.write();
        }
        int step = Math.min(length - done, out.remaining());
        out.put(bytes, offset + done, step);
        done += step;
      }
    }
  }

  private void write() throws IOException {
    out.flip();
    writingSince = System.nanoTime() | 1;
    try {
      socket.write(out);
    } finally {
      writingSince = 0;
    }
    out.clear();
  }

  /**
   * Reads the next message. Its byte fields share one array instead of being copied.
   *
   * @return null if the peer closed the connection between two messages
   */
  <M> @Nullable M receive(Parser<M> parser) throws IOException {
    while (in.remaining() < Integer.BYTES) {
      if (!readMore()) {
        if (in.hasRemaining()) {
          throw new IOException("the connection closed in the middle of a message length prefix");
        }
        return null;
      }
    }
    int sizeBytes = in.getInt();
    if (sizeBytes < 0 || sizeBytes > messageBytesMax) {
      throw new IOException(
          "a message must have at most " + messageBytesMax + " bytes, has " + sizeBytes);
    }
    byte[] bytes = new byte[sizeBytes];
    for (int done = 0; ; ) {
      int step = Math.min(sizeBytes - done, in.remaining());
      in.get(bytes, done, step);
      done += step;
      if (done == sizeBytes) {
        break;
      }
      in = ensureCapacity(in, sizeBytes - done);
      if (!readMore()) {
        throw new IOException("the connection closed in the middle of a message");
      }
    }
    CodedInputStream coder = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
    coder.enableAliasing(true);
    return parser.parseFrom(coder);
  }

  private boolean readMore() throws IOException {
    in.compact();
    try {
      return socket.read(in);
    } finally {
      in.flip();
    }
  }

  /**
   * Returns the buffer, or a larger copy if the message does not fit. The capacity at least
   * doubles, up to {@link #BUFFER_BYTES_MAX}.
   */
  private ByteBuffer ensureCapacity(ByteBuffer buffer, int sizeBytes) {
    int wanted = Math.min(sizeBytes + Integer.BYTES, BUFFER_BYTES_MAX);
    if (buffer.capacity() >= wanted) {
      return buffer;
    }
    int capacity = Math.min(BUFFER_BYTES_MAX, Math.max(wanted, 2 * buffer.capacity()));
    return socket.allocate(capacity).put(buffer).flip();
  }

  private static void closeStuck() {
    long now = System.nanoTime();
    for (MessageConnection connection : OPEN) {
      long since = connection.writingSince;
      if (since != 0 && now - since > TimeUnit.MILLISECONDS.toNanos(STUCK_MILLIS)) {
        LOG.warn("closing {}: the peer has stopped reading", connection);
        connection.close();
      }
    }
  }

  /** Never throws. A concurrent send or receive fails with an {@link IOException}. */
  @Override
  public void close() {
    OPEN.remove(this);
    try {
      socket.close();
    } catch (IOException e) {
      LOG.debug("failed to close {}", this, e);
    }
  }

  @Override
  public String toString() {
    return socket.toString();
  }
}
