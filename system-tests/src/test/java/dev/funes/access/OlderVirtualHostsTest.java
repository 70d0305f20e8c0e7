package dev.funes.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.broker.exchange.ResourceNames;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.server.dev.DevAddresses;
import dev.funes.server.dev.DevCluster;
import dev.funes.server.dev.DevListener;
import dev.funes.server.dev.DevOptions;
import dev.funes.testing.FreePorts;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Raising the feature level does not separate MQTT and STOMP clients from their messages. */
@Tag("slow")
@Timeout(180)
class OlderVirtualHostsTest {
  @TempDir Path data;
  private List<Integer> ports;

  @Test
  void clientsStayInTheDefaultHostUntilTheOptionIsSet() throws Exception {
    ports = FreePorts.pick(5);
    Files.writeString(
        Files.createDirectories(data.resolve("node-1")).resolve("node.json"),
        """
        {"format": 2, "cluster": "test", "node": 1, "nodes": [1], "replicationFactor": 1, "raftGroups": 3,
         "dataId": "%s", "joined": false, "started": false, "initialFeatureLevel": 12}
        """
            .formatted(UUID.randomUUID()));
    try (Admin admin =
        Admin.open(ClientConfig.builder().servers("127.0.0.1:" + ports.getFirst()).build())) {
      try (DevCluster _ = start(Map.of())) {
        createHost("shop.old");
        assertThat(resumesSession("shop.old")).isFalse();

        assertThat(admin.upgradeCluster(false).previousFeatureLevel()).isEqualTo(12);
        createHost("shop.new");

        assertThat(resumesSession("shop.old")).isTrue();
        assertThat(resumesSession("shop.new")).isFalse();
        sendOverStomp("shop.old");
        sendOverStomp("shop.new");
        assertThat(queues(admin))
            .containsExactlyInAnyOrder("jobs", ResourceNames.queue("shop.new", "jobs"));
      }
      try (DevCluster _ = start(Map.of("options", List.of("select-older-virtual-hosts")))) {
        assertThat(resumesSession("shop.old")).isFalse();
        sendOverStomp("shop.old");
        assertThat(queues(admin)).contains(ResourceNames.queue("shop.old", "jobs"));
      }
    }
  }

  private DevCluster start(Map<String, List<String>> settings) {
    var listeners =
        List.of(
            new DevListener("mqtt", _ -> ports.get(2), 0, settings),
            new DevListener("stomp", _ -> ports.get(3), 0, settings),
            new DevListener("http", _ -> ports.get(4), 0, Map.of()));
    var node = new NodeEndpoint(new NodeId(1), "127.0.0.1", ports.get(0), ports.get(1));
    DevCluster cluster =
        DevCluster.start(
            Placement.of("test", List.of(node)),
            data,
            new DevOptions().addresses(new DevAddresses(null, null, 0, listeners)));
    assertThat(cluster.awaitLeaders(60_000)).isTrue();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> cluster.node(1).replica().view().featureLevel() >= 12);
    return cluster;
  }

  private void createHost(String name) throws Exception {
    var request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:%d/api/vhosts/%s".formatted(ports.get(4), name)))
            .PUT(HttpRequest.BodyPublishers.noBody())
            .build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      assertThat(http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode())
          .isEqualTo(201);
    }
  }

  private boolean resumesSession(String host) throws Exception {
    var options = new MqttConnectOptions();
    options.setCleanSession(false);
    options.setUserName(host + ":pump");
    try (var client =
        new MqttClient("tcp://127.0.0.1:" + ports.get(2), "pump-1", new MemoryPersistence())) {
      boolean present = client.connectWithResult(options).getSessionPresent();
      client.disconnect();
      return present;
    }
  }

  private void sendOverStomp(String host) throws Exception {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), ports.get(3))) {
      socket.setSoTimeout(60_000);
      String frames =
          "CONNECT\naccept-version:1.2\nhost:"
              + host
              + "\n\n\0SEND\ndestination:/queue/jobs\n\nx\0DISCONNECT\nreceipt:done\n\n\0";
      socket.getOutputStream().write(frames.getBytes(UTF_8));
      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .contains("receipt-id:done");
    }
  }

  private static List<String> queues(Admin admin) {
    return admin.queues().list().stream().map(queue -> queue.info().name()).toList();
  }
}
