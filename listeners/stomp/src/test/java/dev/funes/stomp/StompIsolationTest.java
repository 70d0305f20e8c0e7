package dev.funes.stomp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Slow clients and large messages delay no other client, and no client is closed for them. */
@Tag("slow")
class StompIsolationTest {
  private static final int MIB = 1 << 20;

  @RegisterExtension
  static final FunesCluster cluster = FunesCluster.ofNodes(1).withListener("stomp");

  private final List<TestClient> clients = new ArrayList<>();
  private final String name = TestClient.name();

  @AfterEach
  void disconnect() throws IOException {
    for (TestClient client : clients) {
      client.close();
    }
  }

  @Test
  void subscribersThatDoNotReadDelayNoOthers() throws IOException {
    TestClient sender = connect();
    List<TestClient> stalled = new ArrayList<>();
    String large = text(15 * MIB);
    for (int i = 0; i < 10; i++) {
      stalled.add(connect());
      stalled.getLast().call("SUBSCRIBE id:s destination:/topic/" + name + i);
      sender.call("SEND destination:/topic/" + name + i, large);
      sender.call("SEND destination:/topic/" + name + i, "behind");
    }

    for (String other : List.of("destination:/topic/" + name, "destination:/queue/" + name)) {
      TestClient reader = connect();
      reader.call("SUBSCRIBE id:s " + other);
      sender.call("SEND " + other, text(3 * MIB));
      sender.call("SEND " + other, "small");
      assertThat(reader.bodies(2)).map(String::length).containsExactly(3 * MIB, 5);
    }

    for (TestClient client : stalled) {
      assertThat(client.bodies(2).equals(List.of(large, "behind"))).isTrue();
    }
  }

  @Test
  void aLargeTransactionIsCommittedInOrder() throws IOException {
    TestClient client = connect();
    List<String> bodies = new ArrayList<>();
    client.write("BEGIN transaction:t", "");
    for (int i = 0; i < 60; i++) {
      bodies.add(text(i % 20 == 3 ? 9 * MIB : i % 5 == 0 ? MIB : 100 * i));
      client.write("SEND transaction:t é:" + i + " destination:/queue/" + name, bodies.getLast());
    }
    client.call("COMMIT transaction:t");

    client.call("SUBSCRIBE id:s destination:/queue/" + name);
    for (int i = 0; i < bodies.size(); i++) {
      TestClient.Reply next = client.message();
      assertThat(next.header("é")).isEqualTo(Integer.toString(i));
      assertThat(next.body().equals(bodies.get(i))).isTrue();
    }
  }

  @Test
  void aWebSocketGetsEachLargeFrameAsOneTextMessage() throws Exception {
    BlockingQueue<String> received = new LinkedBlockingQueue<>();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          private final StringBuilder message = new StringBuilder();

          @Override
          public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
            message.append(text);
            if (last) {
              received.add(message.toString());
              message.setLength(0);
            }
            return WebSocket.Listener.super.onText(socket, text, last);
          }
        };
    try (HttpClient http = HttpClient.newHttpClient()) {
      URI address = URI.create("ws://" + cluster.address("stomp", 1));
      WebSocket socket =
          http.newWebSocketBuilder().subprotocols("v12.stomp").buildAsync(address, listener).get();
      try {
        socket.sendText("CONNECT\naccept-version:1.2\n\n\0", true).get();
        assertThat(next(received)).startsWith("CONNECTED");
        socket.sendText("SUBSCRIBE\nid:s\ndestination:/queue/" + name + "\n\n\0", true).get();
        String body = "€".repeat(2 * MIB); // Fragments end within characters.
        connect().call("SEND destination:/queue/" + name, body);

        String frame = next(received);
        assertThat(frame.startsWith("MESSAGE\n") && frame.endsWith("\n\n" + body + "\0")).isTrue();
      } finally {
        socket.abort();
      }
    }
  }

  private static String next(BlockingQueue<String> received) throws InterruptedException {
    return received.poll(TestClient.PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  private static String text(int length) {
    byte[] bytes = new byte[length / 2];
    new SplittableRandom(length).nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private TestClient connect() throws IOException {
    Socket socket = new Socket("localhost", TestClient.port(cluster.address("stomp", 1)));
    clients.add(new TestClient(socket));
    return clients.getLast().connect("accept-version:1.2 host:localhost");
  }
}
