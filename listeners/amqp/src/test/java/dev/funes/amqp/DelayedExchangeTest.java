package dev.funes.amqp;

import static dev.funes.amqp.Amqp.bound;
import static dev.funes.amqp.Amqp.eventually;
import static dev.funes.amqp.Amqp.exchange;
import static dev.funes.amqp.Amqp.get;
import static dev.funes.amqp.Amqp.headers;
import static dev.funes.amqp.Amqp.name;
import static dev.funes.amqp.Amqp.queue;
import static dev.funes.amqp.Amqp.ready;
import static dev.funes.amqp.Amqp.send;
import static dev.funes.amqp.Amqp.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.ExchangeInfo;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An exchange of the type x-delayed-message routes a message when it is due. */
@Tag("cluster")
class DelayedExchangeTest {
  @RegisterExtension static final TestBroker broker = new TestBroker();

  private static final int HOUR = 3_600_000;

  /** Outlasts the few calls that a test makes while a message waits. */
  private static final int A_WHILE = 3_000;

  private Channel channel;
  private Admin admin;

  @BeforeEach
  void open() throws Exception {
    admin = Admin.open(ClientConfig.builder().servers(broker.cluster().addresses()).build());
    channel = broker.channel();
    channel.confirmSelect();
  }

  @AfterEach
  void close() {
    if (admin != null) {
      admin.close();
    }
  }

  @Test
  void theBindingsAtTheDueTimeApplyAndAnAutoDeleteExchangeWaitsForIt() throws Exception {
    String exchange = name();
    channel.exchangeDeclare(
        exchange, "x-delayed-message", true, true, Map.of("x-delayed-type", "direct"));
    String before = queue(channel);
    String after = queue(channel);
    channel.queueBind(before, exchange, "k");

    publish(exchange, "k", A_WHILE, "reminder");
    channel.queueUnbind(before, exchange, "k");
    channel.queueBind(after, exchange, "k");
    String exclusive = bound(channel, exchange, "k");

    GetResponse got = get(channel, after);
    assertThat(text(got.getBody())).isEqualTo("reminder");
    assertThat(got.getEnvelope().getExchange()).isEqualTo(exchange);
    assertThat(got.getProps().getHeaders()).isEqualTo(Map.of("x-delay", -A_WHILE));
    assertThat(text(get(channel, exclusive).getBody())).isEqualTo("reminder");
    assertThat(ready(channel, before)).isZero();

    channel.queueDelete(after);
    channel.queueDelete(exclusive);
    eventually()
        .until(() ->
            !admin.exchanges().list().stream().map(ExchangeInfo::name).toList().contains(exchange));
  }

  @Test
  void manyScheduledMessagesAreCountedAndDoNotHoldUpEarlierOnes() throws Exception {
    String exchange = delayed("fanout");
    String queue = queue(channel, Map.of("x-max-length", 100, "x-overflow", "reject-publish"));
    channel.queueBind(queue, exchange, "");
    for (int i = 0; i < 12_000; i++) {
      channel.basicPublish(exchange, "", headers(Map.of("x-delay", HOUR + i)), null);
    }
    String[] bodies = IntStream.range(0, 50).mapToObj(i -> "m" + i).toArray(String[]::new);

    publish(exchange, "", 100, bodies);

    for (String body : bodies) {
      assertThat(text(get(channel, queue).getBody())).isEqualTo(body);
    }
    assertThat(admin.exchanges().describe("/", exchange).scheduled()).isEqualTo(12_000);
    assertThat(ready(channel, queue)).isZero();
  }

  @Test
  void scheduledMessagesDoNotFillAQueueThatRejects() throws Exception {
    for (String exchange : List.of(delayed("fanout"), exchange(channel, "fanout"))) {
      String queue = queue(channel, Map.of("x-max-length", 5, "x-overflow", "reject-publish"));
      channel.queueBind(queue, exchange, "");
      send(channel, queue, "1");
      publish(exchange, "", HOUR, "a", "b", "c", "d", "e", "f");

      send(channel, queue, "2", "3", "4", "5");

      channel.basicPublish("", queue, null, null);
      assertThat(channel.waitForConfirms()).isFalse();
      assertThat(ready(channel, queue)).isEqualTo(5);
    }
  }

  @Test
  void aFullQueueTakesDueMessagesUnlessItsDeadLetterTargetDoes() throws Exception {
    String exchange = delayed("fanout");
    Map<String, Object> spilling = Map.of("x-max-length", 1, "x-overflow", "reject-publish-dlx");
    String target = queue(channel);
    String withTarget = queue(channel, Amqp.deadLettersTo(target, spilling));
    String withoutTarget = queue(channel, Amqp.deadLettersTo(name(), spilling));
    String rejecting = queue(channel, Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
    for (String queue : List.of(withTarget, withoutTarget, rejecting)) {
      channel.queueBind(queue, exchange, "");
      send(channel, queue, "ready");
    }

    publish(exchange, "", 1, "a", "b");

    eventually().until(() -> ready(channel, rejecting) == 3 && ready(channel, withoutTarget) == 3);
    assertThat(new Inbox(channel, target, true).bodies(2)).containsExactly("a", "b");
    assertThat(ready(channel, withTarget)).isOne();
    channel.basicPublish("", rejecting, null, null);
    assertThat(channel.waitForConfirms()).isFalse();
    assertThat(new Inbox(channel, rejecting, true).bodies(3)).containsExactly("ready", "a", "b");
    assertThat(admin.queues().describe(withoutTarget).summary().figures().droppedTotal()).isEmpty();
  }

  @Test
  void messagesThatBecomeDueDropTheHead() throws Exception {
    for (String exchange : List.of(delayed("fanout"), exchange(channel, "fanout"))) {
      String queue = queue(channel, Map.of("x-max-length", 3));
      channel.queueBind(queue, exchange, "");
      send(channel, queue, "ready");

      publish(exchange, "", 200, "0", "1", "2", "3", "4", "5", "6", "7", "8", "9");

      eventually().until(() -> admin.queues().describe(queue).summary().figures().deadTotal() == 8);
      assertThat(ready(channel, queue)).isEqualTo(3);
      assertThat(text(get(channel, queue).getBody())).isEqualTo("7");
    }
  }

  @Test
  void aDeadLetterWaitsForItsDelayOnce() throws Exception {
    String exchange = delayed("fanout");
    String queue = queue(channel, Map.of("x-dead-letter-exchange", exchange));
    channel.queueBind(queue, exchange, "");
    publish("", queue, 500, "retry");

    long tag = get(channel, queue).getEnvelope().getDeliveryTag();
    long rejectedMillis = System.currentTimeMillis();
    channel.basicReject(tag, false);

    GetResponse again = get(channel, queue);
    assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(rejectedMillis + 500);
    assertThat(again.getProps().getHeaders()).containsEntry("x-delay", -500).containsKey("x-death");
    channel.basicReject(again.getEnvelope().getDeliveryTag(), false);
    assertThat(get(channel, queue).getProps().getHeaders()).containsEntry("x-delay", -500);
  }

  @Test
  void anInternalExchangeDelaysWhatAnotherPassesToIt() throws Exception {
    String front = exchange(channel, "fanout");
    String internal = name();
    channel.exchangeDeclare(
        internal, "x-delayed-message", true, false, true, Map.of("x-delayed-type", "direct"));
    String second = delayed("direct");
    channel.exchangeBind(internal, front, "");
    channel.exchangeBind(second, internal, "blind");
    String queue = bound(channel, second, "blind");
    var properties =
        new BasicProperties.Builder()
            .expiration("60000")
            .headers(Map.of("x-delay", "50", "BCC", List.of("blind"), "n", 1L))
            .build();

    channel.basicPublish(front, "key", properties, null);

    GetResponse got = get(channel, queue);
    assertThat(got.getEnvelope().getExchange()).isEqualTo(front);
    assertThat(got.getEnvelope().getRoutingKey()).isEqualTo("key");
    assertThat(got.getProps().getExpiration()).isEqualTo("60000");
    assertThat(got.getProps().getHeaders()).isEqualTo(Map.of("x-delay", -50, "n", 1L));
  }

  @Test
  void aDueMessageWithoutABindingGoesToTheAlternateExchangeOrIsCounted() throws Exception {
    String rest = exchange(channel, "direct");
    String exchange = name();
    channel.exchangeDeclare(
        exchange,
        "x-delayed-message",
        true,
        false,
        Map.of("x-delayed-type", "direct", "alternate-exchange", rest));
    String queue = bound(channel, rest, "caught");

    publish(exchange, "caught", HOUR, "later");
    publish(exchange, "lost", 1, "dropped");
    publish(exchange, "caught", 1, "soon");

    assertThat(text(get(channel, queue).getBody())).isEqualTo("soon");
    eventually()
        .untilAsserted(() ->
            assertThat(admin.exchanges().describe("/", exchange).droppedTotal())
                .isEqualTo(Map.of("unroutable", 1L)));
  }

  private String delayed(String type) throws Exception {
    String name = name();
    channel.exchangeDeclare(name, "x-delayed-message", true, false, Map.of("x-delayed-type", type));
    return name;
  }

  private void publish(String exchange, String key, int delayMillis, String... bodies)
      throws Exception {
    for (String body : bodies) {
      channel.basicPublish(
          exchange, key, headers(Map.of("x-delay", delayMillis)), body.getBytes(UTF_8));
    }
    channel.waitForConfirmsOrDie(Amqp.PATIENCE.toMillis());
  }
}
