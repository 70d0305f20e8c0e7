package dev.funes.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.amqp.wire.AmqpFrame;
import dev.funes.amqp.wire.AmqpInput;
import dev.funes.amqp.wire.AmqpMethod;
import dev.funes.amqp.wire.AmqpProperty;
import dev.funes.amqp.wire.ContentHeader;
import dev.funes.amqp.wire.FieldValue;
import dev.funes.amqp.wire.WireReader;
import dev.funes.amqp.wire.WireWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;

/** Publishes with confirms and consumes with acks, so that the AOT cache covers these methods. */
final class AmqpWarmUp {
  private static final int FRAME_BYTES = 128 << 10;
  private static final int BODY_BYTES = 1 << 10;
  private static final int MESSAGES_PER_ROUND = 200;
  private static final int TIMEOUT_MILLIS = 60_000;

  private final Socket socket;
  private final ByteBuf in = Unpooled.buffer();
  private final ByteBuf out = Unpooled.buffer();

  private AmqpWarmUp(Socket socket) {
    this.socket = socket;
  }

  /** Uses the first of the servers, and sends at least one round of messages. */
  static void run(String servers, String queue, Duration duration) {
    String server = servers.split(",", -1)[0];
    int colon = server.lastIndexOf(':');
    try (var socket =
        new Socket(server.substring(0, colon), Integer.parseInt(server.substring(colon + 1)))) {
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      AmqpWarmUp client = new AmqpWarmUp(socket);
      client.open(queue);
      long deadline = System.nanoTime() + duration.toNanos();
      do {
        client.exchangeMessages(queue);
      } while (System.nanoTime() - deadline < 0);
      client.send(0, WireWriter.of(AmqpMethod.CONNECTION_CLOSE).uint16(200).string("").uint32(0));
      var _ = client.receive(AmqpMethod.CONNECTION_CLOSE_OK);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void open(String queue) throws IOException {
    out.writeBytes(AmqpInput.protocolHeader());
    byte[] login = "\0guest\0guest".getBytes(UTF_8);
    send(
        0,
        WireWriter.of(AmqpMethod.CONNECTION_START_OK)
            .table(Map.of())
            .string("PLAIN")
            .longBytes(login)
            .string("en_US"));
    send(0, WireWriter.of(AmqpMethod.CONNECTION_TUNE_OK).uint16(1).uint32(FRAME_BYTES).uint16(0));
    send(0, WireWriter.of(AmqpMethod.CONNECTION_OPEN).string("/").string("").bit(false));
    var _ = receive(AmqpMethod.CONNECTION_OPEN_OK);
    send(1, WireWriter.of(AmqpMethod.CHANNEL_OPEN).string(""));
    send(1, WireWriter.of(AmqpMethod.CONFIRM_SELECT).bit(false));
    send(1, WireWriter.of(AmqpMethod.BASIC_QOS).uint32(0).uint16(MESSAGES_PER_ROUND).bit(false));
    send(1, named(AmqpMethod.QUEUE_DECLARE, queue).uint8(0).table(Map.of()));
    send(1, named(AmqpMethod.BASIC_CONSUME, queue).string("").uint8(0).table(Map.of()));
  }

  private void exchangeMessages(String queue) throws IOException {
    var header =
        new ContentHeader(
            BODY_BYTES, Map.of(AmqpProperty.DELIVERY_MODE, FieldValue.number('B', 2)));
    for (int i = 0; i < MESSAGES_PER_ROUND; i++) {
      send(1, named(AmqpMethod.BASIC_PUBLISH, "").string(queue).uint8(0));
      AmqpFrame.write(out, AmqpFrame.HEADER, 1, header.write());
      AmqpFrame.writeBody(out, 1, new byte[BODY_BYTES], 0, BODY_BYTES, FRAME_BYTES);
    }
    for (int i = 0; i < MESSAGES_PER_ROUND; i++) {
      WireReader delivery = receive(AmqpMethod.BASIC_DELIVER);
      var _ = delivery.string(); // The consumer tag.
      send(1, WireWriter.of(AmqpMethod.BASIC_ACK).int64(delivery.int64()).bit(false));
    }
  }

  private static WireWriter named(AmqpMethod method, String name) {
    return WireWriter.of(method).uint16(0).string(name);
  }

  private void send(int channel, WireWriter method) {
    AmqpFrame.write(out, AmqpFrame.METHOD, channel, method);
  }

  /** Skips the frames before the method, and returns its fields. */
  private WireReader receive(AmqpMethod wanted) throws IOException {
    while (true) {
      AmqpFrame frame = AmqpFrame.read(in, FRAME_BYTES);
      if (frame == null) {
        out.readBytes(socket.getOutputStream(), out.readableBytes()).clear();
        if (in.discardReadBytes().writeBytes(socket.getInputStream(), FRAME_BYTES) < 0) {
          throw new IOException("the node closed the AMQP connection");
        }
      } else if (frame.type() == AmqpFrame.METHOD) {
        WireReader fields = new WireReader(frame.payload());
        AmqpMethod method = AmqpMethod.read(fields);
        if (method == wanted) {
          return fields;
        }
        if (method == AmqpMethod.CHANNEL_CLOSE || method == AmqpMethod.CONNECTION_CLOSE) {
          throw new IOException("AMQP error " + fields.uint16() + ": " + fields.string());
        }
      }
    }
  }
}
