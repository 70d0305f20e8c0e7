package dev.funes.amqp;

import static dev.funes.amqp.Amqp.PATIENCE;
import static dev.funes.amqp.Amqp.error;
import static dev.funes.amqp.Amqp.exchange;
import static dev.funes.amqp.Amqp.get;
import static dev.funes.amqp.Amqp.headers;
import static dev.funes.amqp.Amqp.queue;
import static dev.funes.amqp.Amqp.ready;
import static dev.funes.amqp.Amqp.send;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Publishes what a cutover shovel does. {@code CutoverTest} runs the real one. */
@Tag("cluster")
class CutoverShovelTest {
  @RegisterExtension static final TestBroker broker = new TestBroker();

  private Channel channel;

  @BeforeEach
  void open() throws Exception {
    TestBroker.onlyFunes();
    channel = broker.channel();
    channel.confirmSelect();
  }

  @Test
  void onlyTheSourceQueueGetsTheMessageAsItWas() throws Exception {
    String queue = queue(channel);
    String other = queue(channel);
    String exchange = exchange(channel, "fanout");
    channel.queueBind(other, exchange, "");
    Map<String, Object> headers = Map.of("CC", List.of(other), "x-delay", 3_600_000);

    publish(exchange, "key", shovelled(queue, headers).userId("anna").build());
    publish("", other, shovelled(queue, Map.of()).build());

    GetResponse first = channel.basicGet(queue, true);
    assertThat(first.getEnvelope().getExchange()).isEqualTo(exchange);
    assertThat(first.getEnvelope().getRoutingKey()).isEqualTo("key");
    assertThat(first.getProps().getUserId()).isEqualTo("anna");
    assertThat(first.getProps().getHeaders()).containsOnlyKeys("CC", "x-delay");
    assertThat(channel.basicGet(queue, true).getProps().getHeaders()).isNull();
    assertThat(ready(channel, other)).isZero();
  }

  @Test
  void aFullQueueStillTakesTheMessage() throws Exception {
    String queue = queue(channel, Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
    send(channel, queue, "first");

    publish("deleted", "key", shovelled(queue, Map.of()).build());

    assertThat(ready(channel, queue)).isEqualTo(2);
  }

  @Test
  void aMissingQueueIsAnErrorInsteadOfAConfirm() {
    assertThat(error(channel, () -> publish("", "none", shovelled("none", Map.of()).build())))
        .startsWith("channel 404 NOT_FOUND - no queue 'none'");
  }

  @Test
  void theMessageOfASubscriberIsNotTakenIntoAQueueThatNobodyReads() throws Exception {
    String queue =
        channel.queueDeclare("mqtt-subscription-pumpqos1", true, false, false, null).getQueue();

    assertThat(error(channel, () -> publish("amq.topic", "a", shovelled(queue, Map.of()).build())))
        .contains("channel 406", queue);
  }

  @Test
  void aCutoverShovelMustNotNameADestination() throws Exception {
    String queue = queue(channel);
    var entry = Map.of("shovel-name", "funes-cutover", "src-queue", queue, "dest-queue", queue);

    assertThat(
            error(
                channel, () -> publish("", queue, headers(Map.of("x-shovelled", List.of(entry))))))
        .contains("channel 406", "no dest-queue");
  }

  @Test
  void theEntriesOfOtherShovelsHaveNoEffectAndStay() throws Exception {
    String queue = queue(channel);
    var other = Map.of("shovel-name", "other", "src-queue", "none");
    var cutover = Map.of("shovel-name", "funes-cutover-1", "src-queue", queue);

    publish("", queue, headers(Map.of("x-shovelled", List.of(other))));
    publish("", "none", headers(Map.of("x-shovelled", List.of(cutover, other))));

    for (int i = 0; i < 2; i++) {
      assertThat((List<?>) get(channel, queue).getProps().getHeaders().get("x-shovelled"))
          .singleElement()
          .asString()
          .contains("shovel-name=other");
    }
  }

  /** Returns the properties with which a cutover shovel publishes a message of the queue. */
  static BasicProperties.Builder shovelled(String queue, Map<String, Object> original) {
    Map<String, Object> headers = new HashMap<>(original);
    headers.put(
        "x-shovelled", List.of(Map.of("shovel-name", "funes-cutover-1", "src-queue", queue)));
    return new BasicProperties.Builder().headers(headers);
  }

  private void publish(String exchange, String key, BasicProperties properties) throws Exception {
    channel.basicPublish(exchange, key, properties, new byte[1]);
    channel.waitForConfirmsOrDie(PATIENCE.toMillis());
  }
}
