package dev.funes.mqtt;

import static dev.funes.mqtt.RawClient.connect;
import static dev.funes.mqtt.RawClient.persistent;
import static dev.funes.mqtt.RawClient.withWill;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.broker.exchange.ResourceNames;
import dev.funes.client.Admin;
import dev.funes.client.SessionInfo;
import dev.funes.proto.v1.RowTable;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Virtual hosts while security is off. */
@Tag("cluster")
class MqttVirtualHostsTest {
  @RegisterExtension static final TestNode node = new TestNode();

  private final String topic = TestNode.unique();
  private final List<String> hosts = List.of(node.virtualHost(), node.virtualHost(), "/");

  @Test
  void eachHasItsOwnSessionsAndSharedSubscriptions() {
    for (String host : hosts) {
      node.client(host, persistent(topic)).subscribe(1, topic, "$share/g/" + topic).disconnect();
    }
    hosts.forEach(host -> node.client(host, connect("")).publish(topic, host));

    for (String host : hosts) {
      assertThat(node.client(host, persistent(topic)).bodies(2)).containsExactly(host, host);
    }
    try (Admin admin = Admin.open(node.nativeConfig())) {
      assertThat(admin.sessions().delete(hosts.get(0), topic)).isTrue();
      assertThat(admin.sessions().list(hosts.get(0))).isEmpty();
      assertThat(admin.sessions().list(hosts.get(1)))
          .map(SessionInfo::clientId)
          .containsExactly(topic);
      assertThat(admin.sessions().list()).map(SessionInfo::clientId).containsOnlyOnce(topic);
    }
  }

  @Test
  void eachHasItsOwnRetainedMessagesAndWills() {
    hosts.forEach(host -> node.client(host, connect("")).tryPublish(topic, host, true));

    for (String host : hosts) {
      RawClient watcher = node.client(host, connect("")).subscribe(1, topic + "/#");
      node.client(host, withWill(connect(""), topic)).close();
      assertThat(watcher.bodies(2)).containsExactly(host, "gone");
    }
  }

  @Test
  void retainedMessagesEndWithTheTopicOfTheirVirtualHost() {
    String host = hosts.getFirst();
    RawClient client = node.client(host, connect(""));
    client.tryPublish(topic, "x".repeat(3 << 20), true);
    assertThat(client.subscribe(1, "#").receive().body().length()).isEqualTo(3 << 20);
    client.disconnect();

    try (Admin admin = Admin.open(node.nativeConfig())) {
      admin.forceDeleteTopic(ResourceNames.exchangeTopic(host, "amq.topic"));
    }

    await()
        .atMost(RawClient.PATIENCE)
        .until(() -> node.broker().rows().largestShardBytes(RowTable.ROW_TABLE_RETAINED) < 500_000);
  }

  @Test
  void aColonThatFollowsNoVirtualHostIsPartOfTheName() {
    RawClient device =
        node.socket().connected(connect("").username("00:1b:44")).subscribe(1, topic);

    node.client().publish(topic, "default");

    assertThat(device.bodies(1)).containsExactly("default");
  }
}
