package dev.funes.amqp;

import static dev.funes.amqp.Amqp.error;
import static dev.funes.amqp.Amqp.eventually;
import static dev.funes.amqp.Amqp.get;
import static dev.funes.amqp.Amqp.queue;
import static dev.funes.amqp.Amqp.ready;
import static dev.funes.amqp.Amqp.send;
import static dev.funes.amqp.Amqp.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Messages that a consumer holds for long or in large numbers, as Celery does with scheduled tasks.
 */
@Tag("cluster")
@Tag("portable")
class UnacknowledgedTest {
  @RegisterExtension static final TestBroker broker = new TestBroker();

  private Channel channel;

  @BeforeEach
  void open() throws Exception {
    channel = broker.channel();
  }

  @Test
  void aConsumerTimeoutClosesTheChannelAfterOneCopy() throws Exception {
    String queue = queue(channel, Map.of("x-consumer-timeout", 100));
    Channel slow = channel.getConnection().createChannel();
    Inbox inbox = new Inbox(slow, queue, false);
    send(channel, queue, "task");

    assertThat(inbox.bodies(1)).containsExactly("task");
    assertThat(error(slow, () -> {})).contains("channel 406", "timed out", "100 ms");
    assertThat(inbox.deliveries).isEmpty();
    assertThat(get(channel, queue).getEnvelope().isRedeliver()).isTrue();
  }

  @Test
  void aConsumerCanRaiseItsOwnTimeout() throws Exception {
    TestBroker.onlyFunes(); // RabbitMQ has this argument from 4.3.
    String queue = queue(channel, Map.of("x-consumer-timeout", 100));
    channel.basicQos(1);
    Inbox patient = new Inbox(channel, queue, false, Map.of("x-consumer-timeout", 86_400_000));
    send(channel, queue, "long");
    var held = patient.next();

    for (Object ineffective : List.of(1, "a day")) {
      Channel slow = channel.getConnection().createChannel();
      Inbox inbox = new Inbox(slow, queue, false, Map.of("x-consumer-timeout", ineffective));
      send(channel, queue, "short");
      assertThat(inbox.bodies(1)).containsExactly("short");
      assertThat(error(slow, () -> {})).contains("channel 406", "timed out", "100 ms");
      channel.basicAck(get(channel, queue).getEnvelope().getDeliveryTag(), false);
    }

    patient.ack(held);
    assertThat(channel.queueDelete(queue).getMessageCount()).isZero();
  }

  @Test
  void aTimeoutMayBeLongAndDifferInARedeclaration() throws Exception {
    String queue = queue(channel, Map.of("x-consumer-timeout", Long.MAX_VALUE));
    channel.queueDeclare(queue, true, false, false, Map.of("x-consumer-timeout", 86_400_000));
    channel.queueDeclare(queue, true, false, false, null);
    send(channel, queue, "task");

    assertThat(new Inbox(channel, queue, false).bodies(1)).containsExactly("task");
  }

  @Test
  void aChannelGetsNoSecondCopyWhenALeaseEndsAndItsAckStillCounts() throws Exception {
    var config = ClientConfig.builder().servers(broker.cluster().addresses()).build();
    String queue = queue(channel);
    send(channel, queue, "held");
    long tag = get(channel, queue).getEnvelope().getDeliveryTag();

    try (Admin admin = Admin.open(config)) {
      admin.queues().rewind(queue);
      assertThat(ready(channel, queue)).isOne();
      assertThat(channel.basicGet(queue, false)).isNull();
      admin.queues().rewind(queue);
    }
    channel.basicQos(1);
    Inbox inbox = new Inbox(channel, queue, false);
    send(channel, queue, "next");
    assertThat(inbox.bodies(1)).containsExactly("next");

    channel.basicAck(tag, false);
    channel.close();
    assertThat(text(get(broker.channel(), queue).getBody())).isEqualTo("next");
  }

  @Test
  void automaticAcksWaitWhileTheChannelPrefetchIsFull() throws Exception {
    String manual = queue(channel);
    String automatic = channel.queueDeclare().getQueue();
    channel.basicQos(1, true);
    Inbox busy = new Inbox(channel, manual, false);
    send(channel, manual, "a");
    var held = busy.next();
    Inbox paused = new Inbox(channel, automatic, true);
    send(channel, automatic, "b");

    assertThat(ready(channel, automatic)).isOne();
    busy.ack(held);
    assertThat(paused.bodies(1)).containsExactly("b");
  }

  @Test
  void aHundredThousandHeldMessagesDoNotStopTheirQueue() throws Exception {
    String exchange = Amqp.exchange(channel, "fanout");
    String stored = queue(channel);
    channel.queueBind(stored, exchange, "");
    Channel worker = broker.channel();
    CountDownLatch received = new CountDownLatch(2 * 100_001);
    for (String queue : List.of(stored, Amqp.bound(worker, exchange, ""))) {
      worker.basicConsume(queue, false, (_, _) -> received.countDown(), (String _) -> {});
    }
    Amqp.route(channel, exchange, Collections.nCopies(100_001, "").toArray(String[]::new));
    eventually().until(() -> received.getCount() == 0);

    worker.basicAck(0, true);
    worker.close();
    assertThat(channel.queueDelete(stored).getMessageCount()).isZero();
  }
}
