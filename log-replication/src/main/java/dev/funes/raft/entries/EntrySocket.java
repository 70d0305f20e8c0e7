package dev.funes.raft.entries;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * A blocking TCP connection, with or without TLS. One thread may read while another writes, and any
 * thread may close it.
 */
final class EntrySocket implements Closeable {
  private final SocketChannel channel;
  private final @Nullable Streams tls;

  private record Streams(InputStream in, OutputStream out) {}

  /**
   * @param secured null for plaintext; otherwise layered over the channel
   */
  EntrySocket(SocketChannel channel, @Nullable SSLSocket secured) throws IOException {
    this.channel = channel;
    this.tls =
        secured == null ? null : new Streams(secured.getInputStream(), secured.getOutputStream());
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
  }

  /** Returns a buffer for {@link #read} and {@link #write}, which accept no others. */
  ByteBuffer allocate(int bytes) {
    return tls == null ? ByteBuffer.allocateDirect(bytes) : ByteBuffer.allocate(bytes);
  }

  /** Reads at least one byte. Returns false at the end of the stream. */
  boolean read(ByteBuffer buffer) throws IOException {
    if (tls == null) {
      return channel.read(buffer) > 0;
    }
    int count =
        tls.in.read(buffer.array(), buffer.arrayOffset() + buffer.position(), buffer.remaining());
    buffer.position(buffer.position() + Math.max(count, 0));
    return count > 0;
  }

  /** Writes all remaining bytes. */
  void write(ByteBuffer buffer) throws IOException {
    if (tls == null) {
      while (buffer.hasRemaining()) {
        channel.write(buffer);
      }
    } else {
      tls.out.write(buffer.array(), buffer.arrayOffset() + buffer.position(), buffer.remaining());
      buffer.position(buffer.limit());
    }
  }

  /**
   * Sends no TLS alert, which could block behind a stuck write. Messages carry their length, so the
   * peer detects one that is truncated.
   */
  @Override
  public void close() throws IOException {
    channel.close();
  }

  @Override
  public String toString() {
    return channel.toString();
  }
}
