package com.example.orders;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.testkit.FunesServer;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.junit.jupiter.api.Test;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.util.ClassUtils;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.Message;

@SpringBootTest
class OrderRouterTest {
  // Spring keeps the context until the JVM ends, so the server runs as long.
  static final FunesServer funes =
      FunesServer.create().withDefinitions(Path.of("funes.yaml")).start();

  @Autowired KafkaTemplate<String, String> kafka;
  @Autowired RabbitTemplate rabbit;
  @Autowired MqttClient mqtt;
  @Autowired AwsCredentialsProvider credentials;

  @DynamicPropertySource
  static void connectToFunes(DynamicPropertyRegistry properties) {
    properties.add("spring.kafka.bootstrap-servers", funes::kafkaBootstrapServers);
    properties.add("spring.rabbitmq.addresses", () -> funes.amqpUri().toString());
    properties.add("orders.aws-endpoint", funes::awsEndpoint);
    properties.add("orders.mqtt-uri", () -> funes.mqttUri().toString());
  }

  @Test
  void anOrderReachesShippingBillingAndTheDashboard() throws Exception {
    String order = "{\"id\": 7}";
    CompletableFuture<String> dashboard = new CompletableFuture<>();
    mqtt.subscribe(
        "dashboard/#",
        (topic, message) -> dashboard.complete(new String(message.getPayload(), UTF_8)));

    kafka.send("orders", order).get();

    assertThat(rabbit.receiveAndConvert("shipping", 30_000)).isEqualTo(order);
    assertThat(dashboard).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(order);
    try (SqsClient sqs = sqs()) {
      String billing = sqs.getQueueUrl(request -> request.queueName("billing")).queueUrl();
      var received = sqs.receiveMessage(request -> request.queueUrl(billing).waitTimeSeconds(20));
      assertThat(received.messages()).extracting(Message::body).containsExactly(order);
    }
  }

  @Test
  void theRegistryHasTheSchemaOfOrders() throws Exception {
    URI subjects = URI.create(funes.schemaRegistryUrl() + "/subjects");
    try (InputStream response = subjects.toURL().openStream()) {
      assertThat(response).asString(UTF_8).contains("orders-value");
    }
  }

  @Test
  void theServerIsNotOnTheClassPath() {
    assertThat(ClassUtils.isPresent("dev.funes.server.FunesNode", null)).isFalse();
    assertThat(ClassUtils.isPresent("io.grpc.Server", null)).isFalse();
  }

  private SqsClient sqs() {
    return SqsClient.builder()
        .endpointOverride(funes.awsEndpoint())
        .region(Region.US_EAST_1)
        .credentialsProvider(credentials)
        .build();
  }
}
