package dev.funes.raft.paths;

import dev.funes.cluster.NodeId;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * Responds to the probes of other nodes. Each of the three ports passes a connection here if it
 * starts with {@link #FIRST_BYTE}, before TLS and gRPC. Thread-safe.
 *
 * <ol>
 *   <li>The prober sends a greeting: {@link #MAGIC}, the hash of the cluster id, the id of the node
 *       that it expects, an alert flag and the size of its payload.
 *   <li>The node responds with {@link #MAGIC} and its {@link PathReport}.
 *   <li>The prober sends the payload. The node responds with as many bytes, and closes.
 * </ol>
 *
 * <p>A probe is not authenticated, so it carries nothing that the node believes. The alert flag
 * only makes the node run its own checks, at a bounded rate.
 */
public final class PathEcho {
  /** Starts neither TLS, HTTP/2, a PROXY header nor a replication stream. */
  public static final byte FIRST_BYTE = (byte) 0xF5;

  /** A port closes a probe that has not ended within this time. */
  public static final int MILLIS_MAX = 5_000;

  static final int MAGIC = 0xF5_46_6E_01;
  static final int PAYLOAD_BYTES_MAX = 16 << 10;
  private static final int GREETING_BYTES = 15;
  private static final byte[] NOTHING = {};

  /** Supplies this node's report. Must not block. */
  @FunctionalInterface
  public interface Reports {
    PathReport greeted(boolean alert);
  }

  private final int cluster;
  private final NodeId self;
  private final Reports reports;

  public PathEcho(String clusterId, NodeId self, Reports reports) {
    this.cluster = clusterId.hashCode();
    this.self = self;
    this.reports = reports;
  }

  static byte[] greeting(String clusterId, NodeId to, boolean alert, int payloadBytes) {
    return ByteBuffer.allocate(GREETING_BYTES)
        .putInt(MAGIC)
        .putInt(clusterId.hashCode())
        .putInt(to.value())
        .put((byte) (alert ? 1 : 0))
        .putShort((short) payloadBytes)
        .array();
  }

  public Exchange open() {
    return new Exchange();
  }

  /** Serves a probe on a blocking socket, whose first byte has been read. Does not close it. */
  public void serve(Socket socket) throws IOException {
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(MILLIS_MAX);
    Exchange exchange = open();
    byte[] buffer = new byte[PAYLOAD_BYTES_MAX];
    buffer[0] = FIRST_BYTE;
    for (int count = 1; count > 0; count = socket.getInputStream().read(buffer)) {
      socket.getOutputStream().write(exchange.received(ByteBuffer.wrap(buffer, 0, count)));
      long leftMillis = TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime());
      if (exchange.isOver() || leftMillis <= 0) {
        return;
      }
      socket.setSoTimeout((int) leftMillis);
    }
  }

  /** The responding side of one probe. Not thread-safe. */
  public final class Exchange {
    private final ByteBuffer greeting = ByteBuffer.allocate(GREETING_BYTES);
    private int payloadBytes;
    private int receivedBytes;
    private boolean over;

    private Exchange() {}

    /** Consumes the bytes, and returns those to send now, which may be none. */
    public byte[] received(ByteBuffer bytes) {
      if (over) {
        return NOTHING;
      }
      if (!greeting.hasRemaining()) {
        receivedBytes += bytes.remaining();
        over = receivedBytes >= payloadBytes;
        return over ? new byte[payloadBytes] : NOTHING;
      }
      while (greeting.hasRemaining() && bytes.hasRemaining()) {
        greeting.put(bytes.get());
      }
      return greeting.hasRemaining() ? NOTHING : greet(greeting.duplicate().flip());
    }

    private byte[] greet(ByteBuffer in) {
      boolean isForThisNode =
          in.getInt() == MAGIC && in.getInt() == cluster && in.getInt() == self.value();
      boolean alert = in.get() != 0;
      payloadBytes = Short.toUnsignedInt(in.getShort());
      if (!isForThisNode || payloadBytes > PAYLOAD_BYTES_MAX) {
        over = true;
        return NOTHING;
      }
      over = payloadBytes == 0;
      ByteBuffer report = reports.greeted(alert).encode();
      return ByteBuffer.allocate(Integer.BYTES + report.remaining())
          .putInt(MAGIC)
          .put(report)
          .array();
    }

    /** True if the connection is to be closed once the returned bytes are sent. */
    public boolean isOver() {
      return over;
    }
  }
}
