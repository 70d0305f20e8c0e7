package dev.funes.mqtt;

import static dev.funes.mqtt.RawClient.connect;
import static dev.funes.mqtt.RawClient.persistent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.TopicPartition;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The topic of all MQTT messages moves between Raft groups, each of which one node lacks. */
@Tag("cluster")
class MqttMoveTest {
  private static final int NODES = 4;
  private static final TopicPartition PARTITION = new TopicPartition("exchange.amq.topic", 0);

  @RegisterExtension
  static final FunesCluster cluster = FunesCluster.ofNodes(NODES).withListener("mqtt");

  private final List<RawClient> clients = new ArrayList<>();
  private final List<RawClient> subscribers = new ArrayList<>();
  private final List<String> published = new ArrayList<>();

  @AfterEach
  void disconnect() {
    clients.forEach(RawClient::close);
  }

  @Test
  void subscribersOnEveryNodeGetEachMessageOnceAndInOrder() {
    cluster.awaitPreferredLeaders();
    for (int node = 1; node <= NODES; node++) {
      subscribers.add(socket(node).connected(connect("")).subscribe(1, "jobs"));
      subscribers.add(
          socket(node).connected(connect("")).subscribe(1, "$share/g" + node + "/jobs"));
    }
    socket(2).connected(persistent("absent")).subscribe(1, "jobs").disconnect();
    RawClient publisher = socket(1).connected(connect(""));

    try (Admin admin = Admin.open(ClientConfig.builder().servers(cluster.addresses()).build())) {
      for (int moves = 0; moves < NODES; moves++) {
        int target = raftGroup(admin) % NODES + 1;
        admin.partitionMoves().start(Map.of(PARTITION, target), 0);
        await()
            .atMost(Duration.ofMinutes(1))
            .pollInSameThread()
            .pollInterval(Duration.ofMillis(1))
            .until(() -> {
              publishAndReceive(publisher);
              return admin.partitionMoves().list().isEmpty();
            });
        assertThat(raftGroup(admin)).isEqualTo(target);
        publishAndReceive(publisher);
      }
    }

    assertThat(socket(3).connected(persistent("absent")).bodies(published.size()))
        .isEqualTo(published);
  }

  private void publishAndReceive(RawClient publisher) {
    String[] bodies =
        IntStream.range(published.size(), published.size() + 3)
            .mapToObj(i -> "m" + i)
            .toArray(String[]::new);
    publisher.publish("jobs", bodies);
    published.addAll(List.of(bodies));
    subscribers.forEach(each -> assertThat(each.bodies(bodies.length)).containsExactly(bodies));
  }

  private static int raftGroup(Admin admin) {
    return admin.describeTopic(PARTITION.topic()).partitions().getFirst().raftGroup();
  }

  private RawClient socket(int node) {
    clients.add(new RawClient(cluster.address("mqtt", node)));
    return clients.getLast();
  }
}
