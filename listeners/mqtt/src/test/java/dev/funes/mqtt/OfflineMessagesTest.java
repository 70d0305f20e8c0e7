package dev.funes.mqtt;

import static dev.funes.mqtt.ExchangeLog.MIB;
import static dev.funes.mqtt.RawClient.connect;
import static dev.funes.mqtt.RawClient.persistent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.TopicSettings;
import dev.funes.proto.v1.ChangePoliciesRequest;
import dev.funes.proto.v1.Policy;
import dev.funes.server.NodeBrokers;
import io.netty.handler.codec.mqtt.MqttMessageType;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a persistent session gets after retention or a policy has acted. */
@Tag("cluster")
class OfflineMessagesTest {
  @RegisterExtension static final TestNode node = new TestNode();

  private final String host = node.virtualHost();
  private final ExchangeLog log = new ExchangeLog(node.broker(), host);
  private final Admin admin = Admin.open(node.nativeConfig());
  private final RawClient publisher = node.client(host, connect(""));

  @AfterEach
  void close() {
    admin.close();
  }

  @Test
  void theTrafficOfOthersRemovesNoMessageOfASession() {
    RawClient first = device("pump").subscribe(1, "pump/+");
    publisher.publish("pump/a", "unacknowledged");
    int id = first.receive().id();
    first.disconnect();
    double skipped = count("pubsub.skipped");
    publisher.publish("pump/a", "small").publish("pump/b", MIB.repeat(3));
    log.displace(admin, publisher);
    publisher.publish("pump/a", "later");
    log.displace(admin, publisher);
    publisher.publish("pump/a", "in the log");

    RawClient second = device("pump");
    assertThat(second.receive())
        .extracting("body", "id", "dup")
        .containsExactly("unacknowledged", id, true);
    assertThat(second.reply(MqttMessageType.PUBACK, id).bodies(4))
        .map(body -> body.replace(MIB, "M"))
        .containsExactly("small", "MMM", "later", "in the log");
    assertThat(count("pubsub.skipped")).isEqualTo(skipped);

    second.disconnect();
    log.displace(admin, publisher);
    awaitNothingSaved();
  }

  @Test
  void aSessionAtItsLimitLosesItsNewerMessagesButAnotherDoesNot() {
    device("greedy").subscribe(1, "bulk").disconnect();
    device("modest").subscribe(1, "rare").disconnect();
    double dropped = count("pubsub.dropped", "reason", "full");
    IntStream.range(0, 18).forEach(i -> publisher.publish("bulk", i + MIB + MIB));
    publisher.publish("rare", "kept");
    log.displace(admin, publisher);
    publisher.publish("bulk", "end").publish("rare", "end");

    assertThat(device("modest").bodies(1)).containsExactly("kept");
    assertThat(device("greedy").bodies(17))
        .map(body -> body.replace(MIB, ""))
        .startsWith("0", "1")
        .endsWith("15", "end");
    assertThat(count("pubsub.dropped", "reason", "full") - dropped).isEqualTo(2);

    admin.forceDeleteTopic(log.name());
    awaitNothingSaved();
  }

  @Test
  void aChangedRetentionTimeStillLimitsTheAgeOfMessages() {
    device("fan").subscribe(1, "fan").disconnect();
    double expired = count("pubsub.dropped", "reason", "expired");
    publisher.publish("fan", "stale");

    admin.alterTopic(log.name(), TopicSettings.DEFAULTS.withRetentionMillis(1_000));

    await()
        .atMost(RawClient.PATIENCE)
        .until(() -> count("pubsub.dropped", "reason", "expired") == expired + 1);
    admin.forceDeleteTopic(log.name());
  }

  @Test
  void aPolicyForSubscriptionsExpiresWhatWaitsForADevice() {
    setTtl("^mqtt-subscription-door", 1);
    setTtl(".*", 0);
    device("lamp").subscribe(1, "command").disconnect();
    RawClient first = device("door").subscribe(1, "command");
    publisher.publish("command", "unacknowledged");
    assertThat(first.receive().body()).isEqualTo("unacknowledged");
    first.disconnect();
    publisher.publish("command", "offline");
    assertThat(device("lamp").bodies(2)).containsExactly("unacknowledged", "offline");

    RawClient second = device("door").subscribe(1, "other");
    publisher.publish("command", "online");

    assertThat(second.bodies(1)).containsExactly("online");
  }

  private RawClient device(String id) {
    return node.client(host, persistent(id));
  }

  private void awaitNothingSaved() {
    await().atMost(RawClient.PATIENCE).until(() -> log.savedBytes() < 500);
  }

  private void setTtl(String pattern, int priority) {
    var policy =
        Policy.newBuilder()
            .setVirtualHost(host)
            .setName("p" + priority)
            .setPattern(pattern)
            .setPriority(priority)
            .putDefinition("message-ttl", "0");
    node.broker()
        .policies()
        .change(
            NodeBrokers.unrestricted(node.broker()),
            ChangePoliciesRequest.newBuilder().addSet(policy).build())
        .join();
  }

  private static double count(String name, String... tags) {
    return node.broker().metrics().registry().counter(name, tags).count();
  }
}
