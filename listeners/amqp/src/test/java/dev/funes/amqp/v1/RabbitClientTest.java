package dev.funes.amqp.v1;

import static dev.funes.amqp.v1.Amqp10Clients.next;
import static dev.funes.amqp.v1.Amqp10Clients.publish;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.amqp.AmqpException;
import com.rabbitmq.client.amqp.Connection;
import com.rabbitmq.client.amqp.Consumer;
import com.rabbitmq.client.amqp.ConsumerBuilder;
import com.rabbitmq.client.amqp.Message;
import com.rabbitmq.client.amqp.Publisher;
import com.rabbitmq.client.amqp.Requester;
import dev.funes.amqp.Amqp;
import dev.funes.amqp.TestBroker;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.TraceQuery;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** RabbitMQ's Java client for AMQP 1.0. It also runs against RabbitMQ. */
@Tag("cluster")
@Tag("portable")
class RabbitClientTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();
  @RegisterExtension final Amqp10Clients clients = new Amqp10Clients(BROKER);

  private final BlockingQueue<Message> received = new LinkedBlockingQueue<>();
  private Connection connection;
  private String queue;
  private Publisher publisher;

  @BeforeEach
  void connect() throws Exception {
    queue = Amqp.queue(BROKER.channel());
    connection = clients.connect();
    publisher = connection.publisherBuilder().queue(queue).build();
  }

  @Test
  void moreMessagesThanTheCreditArriveInOrder() throws Exception {
    consumer().initialCredits(500).build();

    for (int i = 0; i < 5_000; i++) {
      publisher.publish(message("m" + i), _ -> {});
    }

    for (int i = 0; i < 5_000; i++) {
      assertThat(nextText()).isEqualTo("m" + i);
    }
  }

  @Test
  void aLargeMessageKeepsItsBytesAndItsPlace() throws Exception {
    byte[] body = new byte[9 << 20];
    new Random(1).nextBytes(body);

    publisher.publish(publisher.message(body), _ -> {});
    publish(publisher, message("small"));
    consumer().build();

    assertThat(Arrays.mismatch(next(received).body(), body)).isEqualTo(-1);
    assertThat(nextText()).isEqualTo("small");
  }

  @Test
  void aConsumerWithAHigherPriorityIsServedUnlessItPauses() throws Exception {
    BlockingQueue<Message> fallback = new LinkedBlockingQueue<>();
    Consumer preferred = consumer().priority(5).build();
    publish(publisher, message("first"));
    assertThat(nextText()).isEqualTo("first");
    consumer().preSettled().messageHandler((_, message) -> fallback.add(message)).build();
    for (String text : List.of("second", "third")) {
      publish(publisher, message(text));
      assertThat(nextText()).isEqualTo(text);
    }

    preferred.pause();
    publish(publisher, message("fourth"));

    assertThat(next(fallback).body()).asString(UTF_8).isEqualTo("fourth");
  }

  @Test
  void aRequesterGetsDirectReplies() {
    clients
        .connect()
        .responderBuilder()
        .requestQueue(queue)
        .handler((context, request) -> context.message(request.replyTo().getBytes(UTF_8)))
        .build();
    Requester requester =
        connection.requesterBuilder().requestAddress().queue(queue).requester().build();

    Message reply = requester.publish(requester.message(new byte[1])).join();

    assertThat(reply.body()).asString(UTF_8).startsWith("/queues/amq.rabbitmq.reply-to.");
  }

  @Test
  void aResponderLearnsThatItsRequesterHasLeft() throws Exception {
    BlockingQueue<BooleanSupplier> checks = new LinkedBlockingQueue<>();
    clients
        .connect()
        .responderBuilder()
        .requestQueue(queue)
        .handler((context, request) -> {
          checks.add(() -> context.isRequesterAlive(request));
          return context.message(new byte[1]);
        })
        .build();
    Requester requester =
        connection.requesterBuilder().requestAddress().queue(queue).requester().build();
    requester.publish(requester.message(new byte[1])).join();
    BooleanSupplier isAlive = next(checks);
    assertThat(isAlive.getAsBoolean()).isTrue();

    requester.close();
    Amqp.eventually().until(() -> !isAlive.getAsBoolean());
  }

  @Test
  void aRequeuedMessageHasItsDeliveryCount() throws Exception {
    queue = Amqp.queue(BROKER.channel(), Map.of("x-queue-type", "quorum", "x-delivery-limit", 2));
    Amqp.send(BROKER.channel(), queue, "a");
    consumer()
        .messageHandler((context, message) -> {
          received.add(message);
          context.requeue();
        })
        .build();

    assertThat(next(received).annotation("x-delivery-count")).isNull();
    assertThat(next(received).annotation("x-delivery-count")).isEqualTo(1L);
  }

  @Test
  void anInvalidArgumentIsAConflict() {
    Map.of("x-max-age", "1h", "x-expires", "soon")
        .forEach((name, value) ->
            assertThatThrownBy(() ->
                    connection.management().queue(Amqp.name()).argument(name, value).declare())
                .hasMessageContainingAll("409", name));
  }

  @Test
  void aVirtualHostHasItsOwnQueues() {
    TestBroker.onlyFunes();
    Connection other =
        clients.closing(Amqp10Clients.builder(BROKER.address()).virtualHost("shop").build());

    assertThatThrownBy(() -> other.publisherBuilder().queue(queue).build())
        .isInstanceOf(AmqpException.AmqpEntityDoesNotExistException.class)
        .hasMessageContaining("in vhost 'shop'");
  }

  @Test
  void operatorsSeeTheConnectionAndItsMessages() throws Exception {
    double published = Amqp10Clients.metric(BROKER, "amqp.messages", "event", "published");
    UUID id = UUID.randomUUID();
    publish(publisher, message("traced").messageId(id));
    consumer().build();

    assertThat(Amqp10Clients.metric(BROKER, "amqp.messages", "event", "published"))
        .isEqualTo(published + 1);
    try (Admin admin =
        Admin.open(ClientConfig.builder().servers(BROKER.cluster().addresses()).build())) {
      assertThat(admin.clientConnections().list("", "amqp", 0).connections())
          .anyMatch(each -> each.software().matches("RabbitMQ.* \\(AMQP 1.0\\)"));
      TraceQuery query = TraceQuery.byMessageId(queue, "urn:uuid:" + id);
      Amqp.eventually()
          .untilAsserted(() ->
              assertThat(admin.diagnostics().trace(query).matches())
                  .singleElement()
                  .asString()
                  .contains("state=DONE"));
    }
  }

  private ConsumerBuilder consumer() {
    return connection
        .consumerBuilder()
        .queue(queue)
        .messageHandler((context, message) -> {
          context.accept();
          received.add(message);
        });
  }

  private Message message(String text) {
    return publisher.message(text.getBytes(UTF_8));
  }

  private String nextText() throws InterruptedException {
    return Amqp.text(next(received).body());
  }
}
