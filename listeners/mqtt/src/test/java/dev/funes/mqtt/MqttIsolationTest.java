package dev.funes.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttProperties;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Slow subscribers delay no other client, and are not closed for memory. */
@Tag("slow")
class MqttIsolationTest {
  @RegisterExtension static final TestNode node = new TestNode();

  private final String topic = TestNode.unique();

  @Test
  void subscribersThatDoNotReadDelayNoOthers() {
    String large = "0123456789".repeat(700_000);
    RawClient publisher = node.client();
    List<RawClient> stalled = new ArrayList<>();
    for (int i = 0; i < 24; i++) {
      stalled.add(node.client().subscribe(1, (i % 2 == 0 ? "" : "$share/g/") + topic + i));
      publisher.publish(topic + i, large, "behind");
    }

    for (String filter : List.of(topic, "$share/g/" + topic)) {
      RawClient reader = node.client().subscribe(1, filter);
      publisher.publish(topic, large, "small");
      assertThat(reader.bodies(2)).map(String::length).containsExactly(large.length(), 5);
    }

    stalled.forEach(each -> assertThat(each.bodies(2).equals(List.of(large, "behind"))).isTrue());
  }

  @Test
  void aMessageThatWaitsForTheReceiveMaximumStaysIntact() {
    var one = new MqttProperties.IntegerProperty(MqttProperties.RECEIVE_MAXIMUM, 1);
    RawClient reader = node.socket().connected(RawClient.connect("", one));
    reader.subscribe(1, topic, "$share/g/" + topic);
    String body = "0123456789".repeat(50_000);

    node.client().publish(topic, body);

    assertThat(reader.bodies(2).equals(List.of(body, body))).isTrue();
  }
}
