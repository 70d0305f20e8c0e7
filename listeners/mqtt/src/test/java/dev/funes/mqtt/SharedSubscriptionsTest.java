package dev.funes.mqtt;

import static dev.funes.mqtt.RawClient.persistent;
import static dev.funes.mqtt.TestNode.unique;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.broker.Broker;
import dev.funes.broker.QueueAttributes;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.client.Admin;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.gateway.QueueArguments;
import dev.funes.gateway.QueueSpec;
import dev.funes.security.Principal;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How long a shared subscription lasts. */
@Tag("cluster")
@Tag("portable")
class SharedSubscriptionsTest {
  @RegisterExtension static final TestNode node = new TestNode();

  private final String topic = unique();
  private final String filter = "$share/g/" + topic;
  private final String queue = "mqtt.share.g/" + topic;

  @ParameterizedTest
  @ValueSource(strings = {"unsubscribe", "disconnect", "clean start"})
  void itEndsWithItsLastMember(String how) {
    RawClient member =
        how.equals("disconnect") ? node.client() : node.socket().connected(persistent(topic));
    member.subscribe(1, filter).publish(topic, "unacked").receive();
    switch (how) {
      case "unsubscribe" -> member.unsubscribe(filter);
      case "disconnect" -> member.disconnect();
      default -> node.socket().connected(persistent(topic).cleanSession(true));
    }

    RawClient later = node.client().publish(topic, "stale").subscribe(1, filter);

    assertThat(later.publish(topic, "new").bodies(1)).containsExactly("new");
  }

  @Test
  void anOfflineMemberKeepsItUntilItsSessionEnds() {
    node.socket().connected(persistent(topic)).subscribe(1, filter).disconnect();
    node.client().subscribe(1, filter).unsubscribe(filter);
    node.client().publish(topic, "offline");
    assertThat(node.socket().connected(persistent(topic)).bodies(1)).containsExactly("offline");
    assertThat(hasQueue()).isTrue();

    try (Admin admin = Admin.open(node.nativeConfig())) {
      admin.sessions().delete(topic);
    }

    await().atMost(RawClient.PATIENCE).until(() -> !hasQueue());
  }

  @Test
  void aMemberThatJoinsWhileTheLastOneLeavesMissesNothing() {
    RawClient last = node.client().subscribe(0, filter);
    for (int i = 0; i < 10; i++) {
      RawClient next = node.socket().connected(persistent(topic + i));
      last.send(MqttMessageBuilders.unsubscribe().messageId(99).addTopicFilter(filter).build());
      next.subscribe(0, filter);
      last.next(MqttMessageType.UNSUBACK);

      String body = "m" + i;
      next.publish(topic, body);
      assertThat(next.bodies(1)).containsExactly(body);
      last = next;
    }
  }

  @Test
  void aQueueKeepsItsMessagesForUnlistedMembers() {
    var request =
        DeclaredQueue.request(
                "/",
                new QueueSpec(queue, true, false, false, QueueArguments.NONE),
                new DeclaredQueue.Owner(1, "", 0))
            .toBuilder()
            .putAttributes(QueueAttributes.UNLISTED_MEMBERS, "true");
    Broker broker = node.broker();
    var connection = broker.connect("mqtt", "");
    broker
        .queues()
        .create(RequestContext.ofClient(Principal.ANONYMOUS, connection), request.build())
        .join();
    connection.close();

    node.client().subscribe(1, filter).unsubscribe(filter);

    assertThat(node.client().publish(topic, "kept").subscribe(1, filter).bodies(1))
        .containsExactly("kept");
  }

  private boolean hasQueue() {
    return node.broker().queueLookup().byName(ResourceNames.queue("/", queue)) != null;
  }
}
