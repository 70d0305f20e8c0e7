import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * The MQTT 3.1.1 client of {@code benchmarks/harness/protocols}. It writes its own packets, because
 * a client library would use much of the CPU that the servers share with it.
 *
 * <p>{@code run PORT WARM_UP_S SECONDS}: one publisher and one subscriber exchange messages of 200
 * bytes at QoS 1.
 *
 * <p>{@code idle PORT CONNECTIONS SECONDS}: keeps connections open, each with a subscription.
 */
public final class MqttLoad {
  private static final int CONNECT = 0x10;
  private static final int CONNACK = 0x20;
  private static final int PUBLISH_QOS_1 = 0x32;
  private static final int PUBACK = 0x40;
  private static final int SUBSCRIBE = 0x82;
  private static final int SUBACK = 0x90;
  private static final int PINGREQ = 0xc0;
  private static final int PINGRESP = 0xd0;

  private static final int BODY_BYTES = 200;
  private static final int UNACKNOWLEDGED_MAX = 1_000;
  private static final int CONNECTING_THREADS = 50;

  private final DataInputStream in;
  private final OutputStream out;

  private MqttLoad(int port, String clientId, int bufferBytes) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), bufferBytes));
    out = new BufferedOutputStream(socket.getOutputStream(), bufferBytes);
    byte[] levelCleanSessionAndKeepAlive = {4, 2, 2, 88};
    write(CONNECT, text("MQTT"), levelCleanSessionAndKeepAlive, text(clientId));
    if (read(CONNACK)[1] != 0) {
      throw new IOException("the server rejected the connection");
    }
  }

  public static void main(String[] args) throws Exception {
    int[] numbers = Arrays.stream(args).skip(1).mapToInt(Integer::parseInt).toArray();
    if (args[0].equals("idle")) {
      idle(numbers[0], numbers[1], numbers[2]);
      return;
    }
    MqttLoad subscriber = new MqttLoad(numbers[0], "subscriber", 1 << 16);
    MqttLoad publisher = new MqttLoad(numbers[0], "publisher", 1 << 16);
    subscriber.subscribe("load/+");
    Window window = new Window(numbers[1], numbers[2]);
    Window.start(() -> subscriber.consume(window));
    publisher.publish(window);
    window.finish();
  }

  private void publish(Window window) throws IOException, InterruptedException {
    Semaphore unacknowledged = new Semaphore(UNACKNOWLEDGED_MAX);
    Window.start(
        () -> {
          while (true) {
            receive(PUBACK);
            unacknowledged.release();
          }
        });
    byte[] topic = text("load/1");
    byte[] body = new byte[BODY_BYTES];
    new SplittableRandom(1).nextBytes(body);
    for (long sent = 0; window.maySend(1); sent++) {
      if (!unacknowledged.tryAcquire()) {
        out.flush();
        Window.acquire(unacknowledged, 1, "acknowledgements");
      }
      write(PUBLISH_QOS_1, topic, twoBytes((int) (sent % 65_535) + 1), body);
    }
    out.flush();
    Window.acquire(unacknowledged, UNACKNOWLEDGED_MAX, "acknowledgements");
  }

  private void consume(Window window) throws IOException {
    while (true) {
      byte[] packet = read(PUBLISH_QOS_1);
      int packetId = 2 + ByteBuffer.wrap(packet).getShort();
      write(PUBACK, Arrays.copyOfRange(packet, packetId, packetId + 2));
      window.consumed(1);
    }
  }

  private static void idle(int port, int count, int seconds) throws Exception {
    List<MqttLoad> clients = new CopyOnWriteArrayList<>();
    List<Thread> threads =
        IntStream.range(0, CONNECTING_THREADS)
            .mapToObj(first -> Window.start(() -> connect(port, first, count, clients)))
            .toList();
    for (Thread thread : threads) {
      thread.join();
    }
    Thread.sleep(TimeUnit.SECONDS.toMillis(seconds));
    System.out.println("{\"open\": " + clients.stream().filter(MqttLoad::responds).count() + "}");
    // The harness looks at the node's heap, and then closes standard input.
    System.in.readAllBytes();
  }

  private static void connect(int port, int first, int count, List<MqttLoad> clients)
      throws IOException {
    for (int i = first; i < count; i += CONNECTING_THREADS) {
      MqttLoad client = new MqttLoad(port, "device-" + i, 64);
      client.subscribe("devices/" + i + "/#");
      clients.add(client);
    }
  }

  private boolean responds() {
    try {
      write(PINGREQ);
      read(PINGRESP);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private void subscribe(String filter) throws IOException {
    write(SUBSCRIBE, twoBytes(1), text(filter), new byte[] {1});
    if (read(SUBACK)[2] != 1) {
      throw new IOException("the server rejected the subscription");
    }
  }

  private void write(int type, byte[]... parts) throws IOException {
    out.write(type);
    int length = 0;
    for (byte[] part : parts) {
      length += part.length;
    }
    for (; length > 0x7f; length >>>= 7) {
      out.write(length | 0x80);
    }
    out.write(length);
    for (byte[] part : parts) {
      out.write(part);
    }
  }

  /** Flushes before it waits. */
  private byte[] read(int type) throws IOException {
    if (in.available() == 0) {
      out.flush();
    }
    return receive(type);
  }

  private byte[] receive(int type) throws IOException {
    int actual = in.readUnsignedByte();
    if (actual != type) {
      throw new IOException("expected packet 0x%x, got 0x%x".formatted(type, actual));
    }
    int length = 0;
    for (int shift = 0, next = 0x80; next >= 0x80; shift += 7) {
      next = in.readUnsignedByte();
      length |= (next & 0x7f) << shift;
    }
    byte[] packet = new byte[length];
    in.readFully(packet);
    return packet;
  }

  private static byte[] text(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    return ByteBuffer.allocate(2 + bytes.length).put(twoBytes(bytes.length)).put(bytes).array();
  }

  private static byte[] twoBytes(int value) {
    return new byte[] {(byte) (value >> 8), (byte) value};
  }
}
