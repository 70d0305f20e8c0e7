package dev.funes.mqtt;

import static dev.funes.mqtt.TestNode.unique;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient.Mqtt5Publishes;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5PayloadFormatIndicator;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import dev.funes.client.Admin;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.QueueConsumer;
import dev.funes.client.QueueRecord;
import dev.funes.client.QueueSettings;
import dev.funes.client.Requester;
import dev.funes.record.Header;
import java.net.URI;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** MQTT 5 with HiveMQ's client, also together with native clients. */
@Tag("cluster")
@Tag("portable")
class HiveMqTest {
  @RegisterExtension static final TestNode node = new TestNode();

  private final String name = unique();
  private Mqtt5BlockingClient client;
  private Mqtt5Publishes publishes;

  @BeforeEach
  void connect() {
    URI uri = URI.create("tcp://" + node.address());
    client =
        Mqtt5Client.builder().serverHost(uri.getHost()).serverPort(uri.getPort()).buildBlocking();
    publishes = client.publishes(MqttGlobalPublishFilter.SUBSCRIBED);
    assertThat(client.connect().getAssignedClientIdentifier()).isPresent();
  }

  @AfterEach
  void disconnect() {
    publishes.close();
    client.disconnect();
  }

  @Test
  void aSubscriberGetsEveryPropertyOfARequest() throws Exception {
    client.subscribeWith().topicFilter(name + "/#").qos(MqttQos.EXACTLY_ONCE).send();
    Mqtt5Publish sent =
        Mqtt5Publish.builder()
            .topic(name + "/v1.2")
            .qos(MqttQos.EXACTLY_ONCE)
            .payload("grüße".getBytes(UTF_8))
            .payloadFormatIndicator(Mqtt5PayloadFormatIndicator.UTF_8)
            .contentType("text/plain")
            .responseTopic("replies/a.b")
            .correlationData(new byte[] {0, -1})
            .userProperties()
            .add("b", "1")
            .add("a", "")
            .add("b", "2")
            .applyUserProperties()
            .build();

    // The client replaces the topic with an alias the second time.
    for (int i = 0; i < 2; i++) {
      client.publish(sent);
      assertThat(next()).isEqualTo(sent);
    }
  }

  @Test
  void aSlowSubscriberKeepsWhatItHasPrefetched() throws Exception {
    try (Admin admin = Admin.open(node.nativeConfig());
        var slow = client.publishes(MqttGlobalPublishFilter.ALL, true)) {
      client.subscribeWith().topicFilter("$queue/" + name).send();
      admin.queues().alter(name, QueueSettings.DEFAULTS.withLeaseMillis(4_000));
      for (int i = 0; i < 30; i++) {
        client.publishWith().topic("$queue/" + name).qos(MqttQos.AT_LEAST_ONCE).send();
      }

      for (int i = 0; i < 30; i++) {
        next();
        slow.receive().acknowledge();
        Thread.sleep(200);
      }

      assertThat(admin.queues().describe(name).summary().figures().deliveredTotal()).isEqualTo(30);
    }
  }

  @Test
  void aNativeConsumerAndAnMqttClientUseTheSameQueue() throws Exception {
    client.subscribeWith().topicFilter("$queue/" + name).send();
    client.unsubscribeWith().topicFilter("$queue/" + name).send();
    client
        .publishWith()
        .topic("$queue/" + name)
        .qos(MqttQos.EXACTLY_ONCE)
        .payload(new byte[] {7})
        .userProperties()
        .add("funes-key", "k")
        .add("n", "42")
        .applyUserProperties()
        .send();

    try (QueueConsumer consumer = QueueConsumer.open(node.nativeConfig(), name)) {
      QueueRecord record = consumer.receive(RawClient.PATIENCE).orElseThrow();
      assertThat(record.key()).asString(UTF_8).isEqualTo("k");
      assertThat(record.record().headers()).contains(new Header("n", "42".getBytes(UTF_8)));
    }
    client.subscribeWith().topicFilter("$queue/" + name).send();

    Mqtt5Publish released = next();
    assertThat(released.getTopic()).hasToString("$queue/" + name);
    assertThat(released.getPayloadAsBytes()).containsExactly(7);
  }

  @Test
  void aNativeRecordReachesSubscribersByItsKey() throws Exception {
    client.subscribeWith().topicFilter(name + "/+").send();
    List<Header> headers = List.of(new Header("binary", new byte[] {-1}));
    try (Producer producer = Producer.open(node.nativeConfig())) {
      byte[] key = (name + ".a#\n").getBytes(UTF_8);
      producer
          .send(
              new ProducerRecord(
                  "exchange.amq.topic", null, key, null, headers, ProducerRecord.NOW))
          .join();
    }

    Mqtt5Publish got = next();

    assertThat(got.getTopic()).hasToString(name + "/a__");
    assertThat(got.getUserProperties().asList()).hasToString("[(x-funes-omitted-headers, 2)]");
  }

  @Test
  void anMqttClientRespondsToANativeRequester() throws Exception {
    client.subscribeWith().topicFilter("$queue/" + name).send();
    try (Requester requester = Requester.open(node.nativeConfig())) {
      var reply = requester.request(name, null, new byte[1], RawClient.PATIENCE);
      Mqtt5Publish request = next();

      client
          .publishWith()
          .topic(request.getResponseTopic().orElseThrow())
          .correlationData(request.getCorrelationData().orElseThrow())
          .payload("pong".getBytes(UTF_8))
          .send();

      assertThat(reply.join().value()).asString(UTF_8).isEqualTo("pong");
    }
  }

  private Mqtt5Publish next() throws InterruptedException {
    return publishes.receive(RawClient.PATIENCE.toSeconds(), TimeUnit.SECONDS).orElseThrow();
  }
}
