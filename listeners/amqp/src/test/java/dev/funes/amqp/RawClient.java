package dev.funes.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.ConnectionFactory;
import dev.funes.amqp.wire.AmqpFrame;
import dev.funes.amqp.wire.AmqpMethod;
import dev.funes.amqp.wire.ContentHeader;
import dev.funes.amqp.wire.FieldValue;
import dev.funes.amqp.wire.WireReader;
import dev.funes.amqp.wire.WireWriter;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;

/** Sends frames that client libraries do not. */
final class RawClient implements AutoCloseable {
  static final byte[] PROTOCOL_HEADER = {'A', 'M', 'Q', 'P', 0, 0, 9, 1};

  final DataInputStream in;

  private final Socket socket = new Socket();

  RawClient(String address) throws IOException {
    ConnectionFactory target = Amqp.factory(address);
    socket.setReceiveBufferSize(16 << 10);
    socket.connect(new InetSocketAddress(target.getHost(), target.getPort()));
    socket.setSoTimeout((int) Amqp.PATIENCE.toMillis());
    socket.setTcpNoDelay(true);
    in = new DataInputStream(socket.getInputStream());
  }

  /** Connects, and opens channel 1. */
  static RawClient open(String address) throws IOException {
    return open(address, Map.of());
  }

  static RawClient open(String address, Map<String, FieldValue> properties) throws IOException {
    RawClient client = new RawClient(address);
    client.logIn(properties);
    client.send(
        0, WireWriter.of(AmqpMethod.CONNECTION_TUNE_OK).uint16(200).uint32(65_536).uint16(0));
    client.send(0, WireWriter.of(AmqpMethod.CONNECTION_OPEN).string("/").string("").bit(false));
    client.expect(AmqpMethod.CONNECTION_OPEN_OK);
    client.openChannel(1);
    return client;
  }

  /** Logs in with AMQPLAIN, which the Java client does not have. */
  void logIn(Map<String, FieldValue> properties) throws IOException {
    write(PROTOCOL_HEADER);
    expect(AmqpMethod.CONNECTION_START);
    send(
        0,
        WireWriter.of(AmqpMethod.CONNECTION_START_OK)
            .table(properties)
            .string("AMQPLAIN")
            .table(Map.of("LOGIN", FieldValue.of("guest"), "PASSWORD", FieldValue.of("guest")))
            .string("en_US"));
    expect(AmqpMethod.CONNECTION_TUNE);
  }

  void openChannel(int channel) throws IOException {
    send(channel, WireWriter.of(AmqpMethod.CHANNEL_OPEN).string(""));
    expect(AmqpMethod.CHANNEL_OPEN_OK);
  }

  void qos(int prefetch) throws IOException {
    send(1, WireWriter.of(AmqpMethod.BASIC_QOS).uint32(0).uint16(prefetch).bit(false));
  }

  void consume(String queue) throws IOException {
    send(
        1,
        WireWriter.of(AmqpMethod.BASIC_CONSUME)
            .uint16(0)
            .string(queue)
            .string("")
            .uint8(0)
            .uint32(0));
    expect(AmqpMethod.BASIC_CONSUME_OK);
  }

  /** Sends the method and the header of a message. */
  void startPublish(int channel, String queue, ContentHeader header) throws IOException {
    send(
        channel,
        WireWriter.of(AmqpMethod.BASIC_PUBLISH).uint16(0).string("").string(queue).uint8(0));
    send(AmqpFrame.HEADER, channel, header.write().toBytes());
  }

  void send(int channel, WireWriter method) throws IOException {
    send(AmqpFrame.METHOD, channel, method.toBytes());
  }

  void send(int type, int channel, byte[] payload) throws IOException {
    write(new WireWriter().uint8(type).uint16(channel).longBytes(payload).uint8(0xce).toBytes());
  }

  void write(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  AmqpFrame read() throws IOException {
    int type = in.readUnsignedByte();
    int channel = in.readUnsignedShort();
    byte[] payload = in.readNBytes(in.readInt());
    assertThat(in.readUnsignedByte()).isEqualTo(0xce);
    return new AmqpFrame(type, channel, payload);
  }

  /** Skips to the next method, and returns its fields. */
  WireReader expect(AmqpMethod expected) throws IOException {
    AmqpFrame frame = read();
    while (frame.type() != AmqpFrame.METHOD) {
      frame = read();
    }
    WireReader fields = new WireReader(frame.payload());
    assertThat(AmqpMethod.read(fields)).as(Amqp.text(frame.payload())).isEqualTo(expected);
    return fields;
  }

  /** Returns the reply code and text of the {@code connection.close} that must come next. */
  String closeReason() throws IOException {
    WireReader close = expect(AmqpMethod.CONNECTION_CLOSE);
    return close.uint16() + " " + close.string();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
