package dev.funes.protocols;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import dev.funes.client.Admin;
import dev.funes.client.QueueSettings;
import dev.funes.model.Clients;
import dev.funes.server.testing.FunesCluster;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/** Tries to drop protected records through each protocol. */
@Tag("cluster")
class ProtectionProtocolsTest {
  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(1)
          .withListener("kafka")
          .withListener("amqp")
          .withListener("aws")
          .withListener("http");

  private static final Clients CLIENTS = new Clients(CLUSTER);
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final QueueSettings PROTECTED = QueueSettings.DEFAULTS.withProtect(true);
  private static final QueueSettings UNPROTECTED = QueueSettings.DEFAULTS.withProtect(false);

  private final Admin admin = CLIENTS.admin();

  @AfterAll
  static void close() {
    CLIENTS.close();
    HTTP.close();
  }

  @Test
  void aNativeClientRemovesTheProtectionInASeparateStep() throws Exception {
    declareProtected("native");

    assertRejected(() -> admin.queues().purge("native"));
    assertRejected(() -> admin.queues().delete("native"));
    assertRejected(() -> admin.deleteTopic("native"));
    assertRejected(() -> admin.queues().alter("native", PROTECTED.withLengthMax(0)));
    assertThatThrownBy(() -> admin.queues().alter("native", UNPROTECTED.withLengthMax(0)))
        .hasMessageContaining("remove the protection first");
    assertThat(CLIENTS.figures("native").ready()).isEqualTo(1);
    assertThat(http("GET", "/metrics", "").body())
        .containsPattern("funes_protection_rejections_total\\S* [1-9]");

    admin.queues().alter("native", UNPROTECTED);
    admin.queues().delete("native");
  }

  @Test
  void kafkaChangesAreRejectedOrLogged() throws Exception {
    List<String> lines = new CopyOnWriteArrayList<>();
    var appender =
        new AppenderBase<ILoggingEvent>() {
          @Override
          protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
          }
        };
    var logger = (Logger) LoggerFactory.getLogger("dev.funes.broker.protection.ChangeLog");
    logger.setLevel(ch.qos.logback.classic.Level.INFO);
    appender.start();
    logger.addAppender(appender);
    try (AdminClient kafka =
        AdminClient.create(
            Map.of("bootstrap.servers", CLUSTER.addresses("kafka"), "client.id", "terraform"))) {
      var topic = new NewTopic("ledger", 1, (short) -1).configs(Map.of("protect", "true"));
      kafka.createTopics(List.of(topic)).all().get();

      assertRejected(() -> set(kafka, "retention.ms", "604"));
      assertRejected(() -> kafka.deleteTopics(List.of("ledger")).all().get());
      var everything = Map.of(new TopicPartition("ledger", 0), RecordsToDelete.beforeOffset(-1));
      assertThatThrownBy(() -> kafka.deleteRecords(everything).all().get())
          .hasCauseInstanceOf(org.apache.kafka.common.errors.PolicyViolationException.class);

      set(kafka, "protect", "false");
      set(kafka, "retention.ms", "604");
    } finally {
      logger.detachAppender(appender);
      logger.setLevel(null);
    }
    assertThat(lines).hasSize(2);
    assertThat(lines.getLast())
        .matches("user anonymous \\(kafka, 127[0-9.]+:[0-9]+, \"terraform\"\\) .*")
        .endsWith("altered topic ledger: retention.ms 604800000 (default) -> 604");
  }

  @Test
  void anAmqpClientCannotPurgeDeleteOrRedeclareItAway() throws Exception {
    declareProtected("amqp");
    CLIENTS.channel().queueDeclare("amqp", true, false, false, Map.of());
    CLIENTS.channel().exchangeDeclare("events", "fanout", true);
    admin.protectTopic("exchange.events");

    assertRejected(() -> CLIENTS.channel().queuePurge("amqp"));
    assertRejected(() -> CLIENTS.channel().queueDelete("amqp"));
    assertRejected(() -> CLIENTS.channel().exchangeDelete("events"));
    assertThat(CLIENTS.figures("amqp").ready()).isEqualTo(1);
  }

  @Test
  void anAutoDeleteQueueOutlivesItsConsumer() throws Exception {
    Channel channel = CLIENTS.channel();
    channel.queueDeclare("kept", true, false, true, Map.of());
    admin.queues().alter("kept", PROTECTED);

    channel.basicCancel(channel.basicConsume("kept", (_, _) -> {}, _ -> {}));

    assertThat(channel.queueDeclarePassive("kept").getConsumerCount()).isZero();
  }

  @Test
  void sqsCannotPurgeDeleteOrShortenTheRetention() {
    String url = CLIENTS.sqs().createQueue(it -> it.queueName("sqs")).queueUrl();
    admin.queues().alter("sqs", PROTECTED);

    assertRejected(() -> CLIENTS.sqs().purgeQueue(it -> it.queueUrl(url)));
    assertRejected(() -> CLIENTS.sqs().deleteQueue(it -> it.queueUrl(url)));
    var shorter = Map.of("MessageRetentionPeriod", "60");
    assertRejected(() ->
        CLIENTS.sqs().setQueueAttributes(it -> it.queueUrl(url).attributesWithStrings(shorter)));
    assertThat(CLIENTS.sqs().createQueue(it -> it.queueName("sqs")).queueUrl()).isEqualTo(url);
    assertThat(admin.queues().describe("sqs").summary().info().settings().protect()).isTrue();
  }

  @Test
  void theHttpApisAndPoliciesAreRejected() throws Exception {
    declareProtected("web");

    assertRejected("DELETE", "/api/v1/queues/web", "");
    assertRejected("DELETE", "/api/queues/%2F/web/contents", "");
    assertRejected("DELETE", "/api/queues/%2F/web", "");
    String policy = "{\"pattern\":\"^web$\",\"definition\":{\"%s\":1000}}";
    assertRejected("PUT", "/api/policies/%2F/p", policy.formatted("message-ttl"));
    assertRejected("PUT", "/api/policies/%2F/p", policy.formatted("expires"));

    assertThat(http("PUT", "/api/policies/%2F/p", policy.formatted("delivery-rate")).statusCode())
        .isEqualTo(201);
    assertThat(CLIENTS.figures("web").ready()).isEqualTo(1);
  }

  @Test
  void aVirtualHostWithAProtectedQueueKeepsAllItsQueues() throws Exception {
    var factory = new ConnectionFactory();
    factory.setUri("amqp://" + CLUSTER.address("amqp", 1) + "/eu");
    try (var connection = factory.newConnection()) {
      Channel channel = connection.createChannel();
      channel.queueDeclare("a", true, false, false, Map.of());
      channel.queueDeclare("b", true, false, false, Map.of());
      admin.queues().alter(dev.funes.broker.exchange.ResourceNames.queue("eu", "b"), PROTECTED);

      assertRejected("DELETE", "/api/vhosts/eu", "");

      assertThat(channel.queueDeclarePassive("a").getQueue()).isEqualTo("a");
    }
  }

  private void declareProtected(String queue) throws Exception {
    Channel channel = CLIENTS.channel();
    channel.queueDeclare(queue, true, false, false, Map.of());
    channel.basicPublish("", queue, null, new byte[1]);
    channel.waitForConfirmsOrDie(Clients.TIMEOUT.toMillis());
    admin.queues().alter(queue, PROTECTED);
  }

  private static void set(AdminClient kafka, String key, String value) throws Exception {
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, "ledger");
    var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    kafka.incrementalAlterConfigs(Map.of(topic, List.of(change))).all().get();
  }

  private static void assertRejected(ThrowingCallable change) {
    assertThatThrownBy(change).hasStackTraceContaining("is protected");
  }

  private static void assertRejected(String method, String path, String body) throws Exception {
    HttpResponse<String> response = http(method, path, body);
    assertThat(response.body()).as(path).contains("is protected");
    assertThat(response.statusCode()).as(path).isEqualTo(400);
  }

  private static HttpResponse<String> http(String method, String path, String body)
      throws Exception {
    var request =
        HttpRequest.newBuilder(CLIENTS.uri("http", "http").resolve(path))
            .version(HttpClient.Version.HTTP_1_1)
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }
}
