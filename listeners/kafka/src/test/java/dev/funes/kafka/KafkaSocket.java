package dev.funes.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestUtils;

/** A blocking connection that sends Kafka requests of any version, or arbitrary bytes. */
public final class KafkaSocket implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 60_000;

  /** Small, so that a response which is not read stays on the node. */
  private static final int RECEIVE_BUFFER_BYTES = 32 << 10;

  private final Socket socket;
  private final ByteArrayOutputStream queued = new ByteArrayOutputStream();
  private int sent;
  private int received;

  /** Connects to {@code host:port}. */
  public KafkaSocket(String address) {
    this(new Socket(), address);
  }

  /** Connects the given socket, which may use TLS. */
  public KafkaSocket(Socket unconnected, String address) {
    this.socket = unconnected;
    int colon = address.lastIndexOf(':');
    try {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.setTcpNoDelay(true);
      socket.setReceiveBufferSize(RECEIVE_BUFFER_BYTES);
      socket.connect(
          new InetSocketAddress(
              address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Encodes a request with its length field. */
  public static byte[] frame(ApiMessage request, int version, int correlationId, String clientId) {
    RequestHeaderData header =
        new RequestHeaderData()
            .setRequestApiKey(request.apiKey())
            .setRequestApiVersion((short) version)
            .setCorrelationId(correlationId)
            .setClientId(clientId);
    short headerVersion = ApiKeys.forId(request.apiKey()).requestHeaderVersion((short) version);
    ByteBuffer body = RequestUtils.serialize(header, headerVersion, request, (short) version);
    return ByteBuffer.allocate(Integer.BYTES + body.remaining())
        .putInt(body.remaining())
        .put(body)
        .array();
  }

  public <R extends ApiMessage> R call(ApiMessage request, int version, R response) {
    send(request, version);
    return receive(response, version);
  }

  public void send(ApiMessage request, int version) {
    enqueue(request, version);
    byte[] bytes = queued.toByteArray();
    queued.reset();
    write(bytes);
  }

  /** Keeps a request until the next {@link #send}, so that they arrive together. */
  public void enqueue(ApiMessage request, int version) {
    queued.writeBytes(frame(request, version, sent++, "test"));
  }

  /** Sends a request except for its last byte, and returns the action that sends that byte. */
  public Runnable delay(ApiMessage request, int version) {
    byte[] frame = frame(request, version, sent++, "test");
    write(Arrays.copyOf(frame, frame.length - 1));
    return () -> write(new byte[] {frame[frame.length - 1]});
  }

  /** Reads the next response into the given message. Correlation ids must count up from 0. */
  public <R extends ApiMessage> R receive(R response, int version) {
    try {
      DataInputStream in = new DataInputStream(socket.getInputStream());
      byte[] bytes = new byte[in.readInt()];
      in.readFully(bytes);
      ByteBufferAccessor frame = new ByteBufferAccessor(ByteBuffer.wrap(bytes));
      short headerVersion = ApiKeys.forId(response.apiKey()).responseHeaderVersion((short) version);
      assertThat(new ResponseHeaderData(frame, headerVersion).correlationId())
          .isEqualTo(received++);
      response.read(frame, (short) version);
      assertThat(frame.remaining()).as("trailing bytes").isZero();
      return response;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public void write(byte[] bytes) {
    try {
      socket.getOutputStream().write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Tells the node that nothing more will be sent. */
  public void endOutput() throws IOException {
    socket.shutdownOutput();
  }

  /** Waits until the node closes the connection, and fails if it sends anything first. */
  public void assertClosed() throws IOException {
    try {
      assertThat(socket.getInputStream().read()).as("the first byte of a response").isEqualTo(-1);
    } catch (SocketException | SSLException e) {
      // A connection that is closed with unread bytes is reset.
    }
  }

  /** Discards responses until the node closes the connection. */
  public void skipUntilClosed() throws IOException {
    socket.getInputStream().readAllBytes();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
