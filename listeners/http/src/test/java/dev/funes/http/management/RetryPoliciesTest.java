package dev.funes.http.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import dev.funes.http.TestHttp;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The retries of RabbitMQ 4.3, and the limit on dead letters, with an unmodified AMQP client. */
@Tag("cluster")
class RetryPoliciesTest {
  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(1).withListener("http").withListener("amqp");

  private PolicyClient api;
  private Connection connection;
  private Channel channel;

  @BeforeEach
  void open() throws Exception {
    api = new PolicyClient(TestHttp.of(CLUSTER, 1), "retries-" + System.nanoTime());
    api.put("vhosts/V", "{}");
    ConnectionFactory factory = new ConnectionFactory();
    factory.setUri("amqp://%s/%s".formatted(CLUSTER.address("amqp", 1), api.host()));
    connection = factory.newConnection();
    channel = connection.createChannel();
    channel.confirmSelect();
  }

  @AfterEach
  void close() {
    connection.abort();
  }

  @Test
  void nacksCountUntilAPolicyExemptsThem() throws Exception {
    api.queue("q", "quorum", "'x-delivery-limit':1");
    send("q");
    nack("q");
    assertThat(nack("q")).isEqualTo(Map.of("x-delivery-count", 1L));
    assertThat(channel.basicGet("q", false)).isNull();

    api.operatorPolicy("q", "'unlimited-nacks':true");
    send("q");
    assertThat(nack("q")).isNullOrEmpty();
    for (long earlier = 1; earlier < 4; earlier++) {
      assertThat(nack("q")).isEqualTo(Map.of("x-acquired-count", earlier));
    }
    reject("q");
    assertThat(reject("q")).isEqualTo(Map.of("x-acquired-count", 5L, "x-delivery-count", 1L));
    assertThat(channel.basicGet("q", false)).isNull();
    assertThat(api.get("operator-policies/V/q")).contains("'unlimited-nacks':true");
  }

  @Test
  void argumentsDelayARejectedMessageAndExemptNacks() throws Exception {
    channel.queueDeclare(
        "q",
        true,
        false,
        false,
        Map.of(
            "x-queue-type",
            "quorum",
            "x-delivery-limit",
            1,
            "x-delayed-retry-type",
            "failed",
            "x-delayed-retry-min",
            3_600_000));
    send("q");
    nack("q");
    nack("q");
    reject("q");

    assertThat(channel.basicGet("q", false)).isNull();
    assertField("q", "messages_delayed", 1);
    assertField("q", "messages", 1);
  }

  @Test
  void aPolicyDelaysOnlyInAQuorumQueueAndAnOperatorCapsTheDelay() throws Exception {
    for (String type : List.of("classic", "quorum")) {
      api.policy(
          type,
          "'delayed-retry-type':'returned','delayed-retry-min':3600000,'delayed-retry-max':7200000,'consumer-disconnected-timeout':60000");
      api.queue(type, type, "");
      send(type);
      nack(type);
    }
    assertThat(channel.basicGet("classic", true)).isNotNull();
    assertThat(channel.basicGet("quorum", true)).isNull();

    api.operatorPolicy("quorum", "'delayed-retry-max':50");
    send("quorum");
    nack("quorum");
    assertThat(nack("quorum")).isEqualTo(Map.of("x-acquired-count", 1L));
  }

  @Test
  void deadLettersForAMissingExchangeAreShownAndCanBeLimited() throws Exception {
    api.queue("q", "classic", "'x-max-length':1,'x-dead-letter-exchange':'missing'");
    for (int i = 0; i < 6; i++) {
      send("q");
    }
    assertField("q", "messages_dlx", 5);
    assertField("q", "messages", 6);

    api.operatorPolicy("q", "'max-dead-letters':2");
    assertField("q", "messages_dlx", 2);
    api.operatorPolicy("q", "'max-dead-letters':0");
    assertField("q", "messages", 1);
    send("q");
    assertField("q", "messages", 1);
  }

  @Test
  void anImportedQueueCountsNacksLikeTheReleaseThatExportedIt() throws Exception {
    for (String version : List.of("4.2.5", "4.3.1", "4.3.1")) {
      String file =
          "{'rabbit_version':'%1$s','queues':[{'name':'%1$s','durable':true,'arguments':{'x-queue-type':'quorum','x-delivery-limit':0}}]}"
              .formatted(version);
      assertThat(api.status("POST", "definitions/V", file)).isBetween(200, 204);
      send(version);
      nack(version);

      assertThat(channel.basicGet(version, true) != null)
          .as(version)
          .isEqualTo(version.equals("4.3.1"));
    }
  }

  private void assertField(String queue, String field, int value) {
    eventually()
        .untilAsserted(
            () -> assertThat(api.field("queues/V/" + queue, "/" + field)).isEqualTo("" + value));
  }

  private void send(String queue) throws Exception {
    channel.basicPublish("", queue, null, new byte[1]);
    channel.waitForConfirmsOrDie();
  }

  /** Requeues the next message, and returns its headers. */
  private Map<String, Object> nack(String queue) throws Exception {
    GetResponse message = next(queue);
    channel.basicNack(message.getEnvelope().getDeliveryTag(), false, true);
    return message.getProps().getHeaders();
  }

  private Map<String, Object> reject(String queue) throws Exception {
    GetResponse message = next(queue);
    channel.basicReject(message.getEnvelope().getDeliveryTag(), true);
    return message.getProps().getHeaders();
  }

  private GetResponse next(String queue) {
    return eventually().until(() -> channel.basicGet(queue, false), Objects::nonNull);
  }

  private static ConditionFactory eventually() {
    return await().atMost(Duration.ofSeconds(60)).pollDelay(Duration.ZERO).pollInSameThread();
  }
}
