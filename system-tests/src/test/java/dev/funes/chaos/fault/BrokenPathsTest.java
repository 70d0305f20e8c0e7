package dev.funes.chaos.fault;

import static dev.funes.chaos.fault.FilteredNodes.WAIT;
import static dev.funes.chaos.fault.FilteredNodes.eventually;
import static dev.funes.chaos.fault.FilteredNodes.routes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import dev.funes.chaos.cluster.ClusterOptions.Feature;
import dev.funes.client.Admin;
import dev.funes.client.ClusterDescription;
import dev.funes.client.Finding;
import dev.funes.client.NodeDescription;
import dev.funes.client.TopicSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Breaks the network between real nodes. Node 1 leads the metadata and a data Raft group. */
@Tag("slow")
class BrokenPathsTest {
  /** Longer than a node waits before it gives up its leaderships and its clients. */
  private static final Duration UNCHANGED = Duration.ofSeconds(10);

  /** Longer than a node must be absent before its sessions end. */
  private static final Duration WILLS_DUE = Duration.ofSeconds(40);

  private FilteredNodes nodes;

  /** In a shared cluster, leadership would return to node 1 twice as late after each test. */
  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    nodes = FilteredNodes.startOrSkip(directory, Feature.ENTRIES, Feature.AMQP, Feature.MQTT);
    nodes.awaitBalanced();
  }

  @AfterEach
  void stop() {
    if (nodes != null) {
      nodes.close();
    }
  }

  @ParameterizedTest
  @CsvSource({"port, 7070", "raft-port, 7080", "entries-port, 7081"})
  void aNodeWithABlockedPortIsNamedAndLosesItsLeadershipsAndClients(String name, int port)
      throws Exception {
    String path = "3 cannot reach node 1 on " + name + " " + port;
    Connection client = amqp(1);
    nodes.admin.createTopic(name, 1, TopicSettings.DEFAULTS);
    try (AckedLoad load =
            AckedLoad.start(nodes.cluster.client().deliveryTimeout(WAIT).build(), name, 100);
        var _ = nodes.drop(routes(route -> route.to() == 1), "tcp dport " + port)) {
      nodes.awaitLeadersOtherThanNode1("node " + path);
      eventually().until(() -> !client.isOpen());
      assertThatThrownBy(() -> amqp(1)).isInstanceOf(IOException.class);
      assertWritesAndReads(3, "queue-" + name);
      assertThat(nodes.admin.diagnostics().checkNodes().getFirst().checks())
          .map(Finding::text)
          .anyMatch(text -> text.contains("Node " + path));
      load.awaitMore(100);
      load.assertAllIsThere();
    } finally {
      client.abort();
    }
    nodes.cluster.awaitRecovered();
    assertWritesAndReads(1, "queue-" + name);
  }

  @Test
  void anIsolatedNodeClosesItsClientsAndTheStatusShowsTheViewOfTheOthers() throws Exception {
    Connection client = amqp(1);
    try (Admin throughNode1 = adminThatPrefersNode1()) {
      try (var _ = nodes.drop(routes(route -> route.from() == 1 || route.to() == 1), "")) {
        eventually().until(() -> !client.isOpen());
        nodes.awaitLeadersOtherThanNode1("node 2 cannot reach node 1 on port 7070");

        ClusterDescription status = throughNode1.describeCluster();
        assertThat(status.nodes()).map(node -> node.reachable()).containsExactly(false, true, true);
      }
    } finally {
      client.abort();
    }
  }

  @Test
  void aLeaderThatCommitsNothingResignsAlthoughItsPathsPassTheChecks() throws Exception {
    // New topics go to the Raft groups in turn, so node 1 leads one of these.
    List<String> topics = List.of("first", "second", "third");
    topics.forEach(topic -> nodes.admin.createTopic(topic, 1, TopicSettings.DEFAULTS));
    List<AckedLoad> loads = new ArrayList<>();
    // A probe's payload consists of zeros, so this drops only packets with records.
    try (var _ =
        nodes.drop(
            routes(route -> route.from() == 1),
            "tcp dport 7081 meta length > 1000 @th,6400,64 != 0")) {
      for (String topic : topics) {
        loads.add(
            AckedLoad.startUpTo(
                200, nodes.cluster.client().deliveryTimeout(WAIT).build(), topic, 2_000));
      }
      nodes.awaitLeadersOtherThanNode1("node 1 is slow: as a leader it committed nothing");
      loads.forEach(AckedLoad::awaitAll);
      loads.forEach(AckedLoad::assertAllIsThere);
    } finally {
      loads.forEach(AckedLoad::close);
    }
  }

  @Test
  void blockedNewConnectionsOfAllNodesAreUnhealthyButMoveNothing() throws Exception {
    List<Long> terms = nodes.terms();
    try (Connection client = amqp(1);
        var _ = nodes.drop(routes(_ -> true), "tcp dport 7081 tcp flags & (syn | ack) == syn")) {
      eventually()
          .untilAsserted(() ->
              assertThat(nodes.admin.describeCluster().nodes())
                  .flatMap(NodeDescription::brokenPaths)
                  .hasSize(6)
                  .allMatch(path -> path.portName().equals("entries-port") && path.port() == 7081));
      eventually().during(UNCHANGED).until(() -> client.isOpen() && nodes.terms().equals(terms));
      assertThat(nodes.admin.describeCluster().healthy()).isFalse();
      assertWritesAndReads(2, "queue-new-connections");
    }
  }

  /**
   * No node is better off than another, so the leaders stay, and none can call the devices' node.
   */
  @Test
  void noWillIsPublishedForADeviceWhoseNodeCannotBeCalled() throws Exception {
    List<String> wills = new CopyOnWriteArrayList<>();
    List<MqttClient> clients = new ArrayList<>();
    try {
      for (int i = 0; i < 9; i++) {
        clients.add(mqtt("device-" + i));
      }
      MqttClient observer = mqtt("observer");
      clients.add(observer);
      observer.subscribe("wills/#", 1, (topic, _) -> wills.add(topic));
      try (var _ = nodes.drop(routes(_ -> true), "tcp dport 7070")) {
        eventually()
            .during(WILLS_DUE)
            .until(() -> clients.stream().allMatch(MqttClient::isConnected));
      }
      nodes.cluster.awaitRecovered();

      clients.getFirst().disconnectForcibly(0, 1, false);
      eventually().until(() -> wills.contains("wills/device-0"));
      assertThat(wills).containsOnly("wills/device-0");
    } finally {
      for (MqttClient client : clients) {
        if (client.isConnected()) {
          client.disconnect();
        }
        client.close(true);
      }
    }
  }

  /** A client takes its addresses in random order, and stays with the first that responds. */
  private Admin adminThatPrefersNode1() {
    while (true) {
      Admin admin = nodes.cluster.patientAdmin();
      if (admin.describeCluster().nodeId() == 1) {
        return admin;
      }
      admin.close();
    }
  }

  private MqttClient mqtt(String id) throws MqttException {
    String address = "tcp://" + nodes.host(3) + ":" + nodes.cluster.node(3).address().mqttPort();
    MqttClient client = new MqttClient(address, id, new MemoryPersistence());
    MqttConnectOptions options = new MqttConnectOptions();
    options.setWill("wills/" + id, new byte[1], 1, false);
    client.connect(options);
    return client;
  }

  private void assertWritesAndReads(int node, String queue) throws Exception {
    try (Connection connection = amqp(node)) {
      Channel channel = connection.createChannel();
      channel.queueDeclare(queue, true, false, false, null);
      channel.confirmSelect();
      channel.basicPublish("", queue, null, new byte[2_000]);
      channel.waitForConfirmsOrDie(WAIT.toMillis());
      eventually().until(() -> channel.basicGet(queue, true) != null);
    }
  }

  private Connection amqp(int node) throws Exception {
    ConnectionFactory factory = new ConnectionFactory();
    factory.setHost(nodes.host(node));
    factory.setPort(nodes.cluster.node(node).address().amqpPort());
    factory.setAutomaticRecoveryEnabled(false);
    return factory.newConnection();
  }
}
