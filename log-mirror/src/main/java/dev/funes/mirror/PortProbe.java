package dev.funes.mirror;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/**
 * Finds out what a source's first address expects, which Kafka's client does not report. A port
 * that does not respond is left to the client. Immutable.
 */
final class PortProbe {
  private static final int WAIT_MILLIS_MAX = 3_000;
  private static final int RESPONSE_BYTES_MAX = 1 << 20;
  private static final int MECHANISMS_MAX = 16;
  private static final int HEADER_BYTES = 10;
  private static final int TLS_ALERT = 0x1503;

  private final String address;
  private final int waitMillis;

  PortProbe(String addresses, Duration timeout) {
    this.address = addresses.split(",", -1)[0].strip();
    this.waitMillis = Math.clamp(timeout.toMillis(), 1, WAIT_MILLIS_MAX);
  }

  /**
   * Kafka's client takes the first bytes of any response for a size, and allocates it: 336 MiB for
   * a TLS alert.
   *
   * @throws IllegalArgumentException if the port responds in another protocol
   */
  void requirePlaintextKafka() {
    int size;
    try (Socket socket = new Socket()) {
      size = send(socket, ApiKeys.API_VERSIONS, 0, 0).readInt();
    } catch (IOException _) {
      return;
    }
    if (size >>> Short.SIZE == TLS_ALERT) {
      throw new IllegalArgumentException(
          "the source at %s requires TLS; set security.protocol to SSL or SASL_SSL in the file of --source-config"
              .formatted(address));
    }
    if (size < 0 || size > RESPONSE_BYTES_MAX) {
      throw new IllegalArgumentException(address + " is not a Kafka port");
    }
  }

  /** Asks for a mechanism with an empty name, to which a SASL port responds with its own. */
  List<String> saslMechanisms() {
    try (Socket socket = new Socket()) {
      DataInputStream response = send(socket, ApiKeys.SASL_HANDSHAKE, 1, Short.BYTES);
      response.skipNBytes(2L * Integer.BYTES); // The size and the correlation id.
      List<String> mechanisms = new ArrayList<>();
      if (response.readShort() == Errors.UNSUPPORTED_SASL_MECHANISM.code()) {
        for (int left = Math.min(response.readInt(), MECHANISMS_MAX); left > 0; left--) {
          mechanisms.add(response.readUTF());
        }
      }
      return mechanisms.stream().filter(each -> each.matches("[\\w-]{1,20}")).toList();
    } catch (IOException _) {
      return List.of();
    }
  }

  /** Sends a request in which all that follows the version is zero. */
  private DataInputStream send(Socket socket, ApiKeys api, int version, int bodyBytes)
      throws IOException {
    socket.connect(resolve(), waitMillis);
    socket.setSoTimeout(waitMillis);
    int size = HEADER_BYTES + bodyBytes;
    ByteBuffer request = ByteBuffer.allocate(Integer.BYTES + size);
    request.putInt(size).putShort(api.id).putShort((short) version);
    socket.getOutputStream().write(request.array());
    return new DataInputStream(socket.getInputStream());
  }

  private InetSocketAddress resolve() throws IOException {
    try {
      Integer port = Utils.getPort(address);
      return new InetSocketAddress(Utils.getHost(address), port == null ? -1 : port);
    } catch (IllegalArgumentException e) {
      throw new IOException("invalid address " + address, e);
    }
  }
}
