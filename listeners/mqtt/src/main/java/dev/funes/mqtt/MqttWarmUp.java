package dev.funes.mqtt;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;

/**
 * Resumes a persistent MQTT 3.1.1 session on each node, and receives its own messages with QoS 1
 * and 2, so that the AOT cache covers these requests. Every packet is shorter than 128 bytes.
 */
final class MqttWarmUp {
  private static final int MESSAGES = 10;
  private static final int TIMEOUT_MILLIS = 60_000;

  // The first byte of each packet.
  private static final int CONNECT = 0x10;
  private static final int PUBLISH = 0x30;
  private static final int PUBACK = 0x40;
  private static final int PUBREC = 0x50;
  private static final int PUBREL = 0x62;
  private static final int PUBCOMP = 0x70;
  private static final int SUBSCRIBE = 0x82;
  private static final int SUBACK = 0x90;
  private static final int DISCONNECT = 0xE0;

  private final Socket socket;
  private final String topic;
  private final ByteArrayOutputStream body = new ByteArrayOutputStream();
  private final DataOutputStream fields = new DataOutputStream(body);

  private MqttWarmUp(Socket socket, String topic) {
    this.socket = socket;
    this.topic = topic;
  }

  static void run(String servers, String topic) {
    for (String server : servers.split(",", -1)) {
      URI address = URI.create("mqtt://" + server);
      try (var socket = new Socket(address.getHost(), address.getPort())) {
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        new MqttWarmUp(socket, topic).session();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private void session() throws IOException {
    fields.writeUTF("MQTT");
    fields.write(new byte[] {4, 0, 0, 0}); // The version, no flags and no keep-alive.
    fields.writeUTF(topic);
    send(CONNECT);
    fields.writeShort(1);
    fields.writeUTF(topic);
    fields.write(2);
    send(SUBSCRIBE);
    awaitCompletions(1);
    for (int id = 1; id <= MESSAGES; id++) {
      fields.writeUTF(topic);
      fields.writeShort(id);
      fields.writeInt(id);
      int qos = 1 + id % 2;
      send(PUBLISH | qos << 1);
      awaitCompletions(2); // The publication and the delivery.
    }
    send(DISCONNECT);
  }

  /** Responds to the node's packets until this many exchanges have ended. */
  private void awaitCompletions(int count) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    for (int left = count; left > 0; ) {
      int type = in.readUnsignedByte();
      ByteBuffer packet = ByteBuffer.wrap(in.readNBytes(in.readUnsignedByte()));
      switch (type) {
        case PUBLISH | 2 -> {
          reply(PUBACK, packet.getShort(2 + packet.getShort(0)));
          left--;
        }
        case PUBLISH | 4 -> reply(PUBREC, packet.getShort(2 + packet.getShort(0)));
        case PUBREC -> reply(PUBREL, packet.getShort());
        case PUBREL -> {
          reply(PUBCOMP, packet.getShort());
          left--;
        }
        case SUBACK, PUBACK, PUBCOMP -> left--;
        default -> {} // CONNACK, or a duplicate.
      }
    }
  }

  private void reply(int type, short packetId) throws IOException {
    fields.writeShort(packetId);
    send(type);
  }

  private void send(int type) throws IOException {
    ByteBuffer packet = ByteBuffer.allocate(2 + body.size());
    packet.put((byte) type).put((byte) body.size()).put(body.toByteArray());
    socket.getOutputStream().write(packet.array());
    body.reset();
  }
}
