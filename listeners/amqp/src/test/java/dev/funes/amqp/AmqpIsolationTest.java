package dev.funes.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import dev.funes.amqp.wire.AmqpFrame;
import dev.funes.amqp.wire.AmqpMethod;
import dev.funes.amqp.wire.ContentHeader;
import dev.funes.amqp.wire.WireWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Slow clients and large messages delay no other client, and no client is closed for them. */
@Tag("slow")
class AmqpIsolationTest {
  private static final int MIB = 1 << 20;

  @RegisterExtension static final TestBroker BROKER = new TestBroker();

  private final List<RawClient> clients = new ArrayList<>();

  @AfterEach
  void close() throws IOException {
    for (RawClient client : clients) {
      client.close();
    }
  }

  @Test
  void aLargeBroadcastReachesEveryConnection() throws Exception {
    Channel channel = BROKER.channel();
    String exchange = Amqp.exchange(channel, "fanout");
    for (int i = 0; i < 100; i++) {
      subscribe(exchange);
    }
    byte[] body = body(15 * MIB);

    publish(channel, exchange, "", body);

    inParallel(clients, client -> expect(client, body));
    channel.exchangeDelete(exchange);
  }

  @Test
  void consumersThatDoNotReadDelayNoOtherQueue() throws Exception {
    Channel channel = BROKER.channel();
    List<String> queues = new ArrayList<>();
    byte[] body = body(15 * MIB);
    for (int i = 0; i < 10; i++) {
      queues.add(Amqp.queue(channel));
      connect().consume(queues.getLast());
      publish(channel, "", queues.getLast(), body);
      clients.getLast().expect(AmqpMethod.BASIC_DELIVER);
    }

    assertOtherQueuesDeliver(channel);

    inParallel(clients, client -> expectContent(client, body));
    for (String queue : queues) {
      channel.queueDelete(queue);
    }
  }

  @Test
  void manyConsumersMayLeaveSmallAndMediumMessagesUnread() throws Exception {
    Channel channel = BROKER.channel();
    String exchange = Amqp.exchange(channel, "fanout");
    for (int i = 0; i < 100; i++) {
      subscribe(exchange);
    }
    List<byte[]> bodies = new ArrayList<>();
    for (int i = 0; i < 120; i++) {
      bodies.add(body(i % 30 == 0 ? 1_900_000 : 100 * i));
      publish(channel, exchange, "", bodies.getLast());
    }

    assertOtherQueuesDeliver(channel);

    inParallel(
        clients,
        client -> {
          for (byte[] body : bodies) {
            expect(client, body);
          }
        });
    channel.exchangeDelete(exchange);
  }

  @Test
  void manyPublishersOfMediumMessagesWaitInsteadOfBeingClosed() throws Exception {
    byte[] part = new byte[60_000];
    for (int i = 0; i < 100; i++) {
      connect();
    }
    CountDownLatch started = new CountDownLatch(clients.size());

    inParallel(
        clients,
        client -> {
          client.startPublish(1, Amqp.name(), new ContentHeader(33L * part.length, Map.of()));
          for (int i = 0; i < 32; i++) {
            client.send(AmqpFrame.BODY, 1, part);
          }
          started.countDown();
          var _ = started.await(2, TimeUnit.SECONDS); // A sender that must wait may be blocked.
          client.send(AmqpFrame.BODY, 1, part);
          client.openChannel(2);
        });
  }

  @Test
  void theChannelsOfAConnectionMaySendLargeMessagesAtOnce() throws Exception {
    Channel channel = BROKER.channel();
    String queue = Amqp.queue(channel);
    RawClient client = connect();
    byte[] body = body(9 * MIB);
    int channels = 16;
    for (int i = 2; i <= channels; i++) {
      client.openChannel(i);
    }
    for (int i = 1; i <= channels; i++) {
      client.startPublish(i, queue, new ContentHeader(body.length, Map.of()));
    }
    for (int at = 0, step = 1; at < body.length; at += step, step = 1 + at % 60_000) {
      byte[] part = Arrays.copyOfRange(body, at, Math.min(at + step, body.length));
      for (int i = 1; i <= channels; i++) {
        client.send(AmqpFrame.BODY, i, part);
      }
    }

    for (int i = 0; i < channels; i++) {
      assertThat(Arrays.equals(Amqp.get(channel, queue).getBody(), body)).isTrue();
    }
    client.openChannel(channels + 1);
    channel.queueDelete(queue);
  }

  @Test
  void aLargeTransactionIsCommittedInOrder() throws Exception {
    Channel channel = BROKER.channel();
    String queue = Amqp.queue(channel);
    List<byte[]> bodies = new ArrayList<>();
    channel.txSelect();
    channel.basicPublish("", queue, null, body(3 * MIB));
    channel.txRollback();
    for (int i = 0; i < 60; i++) {
      bodies.add(body(i % 20 == 3 ? 9 * MIB : i % 5 == 0 ? MIB : 100 * i));
      channel.basicPublish("", queue, Amqp.headers(Map.of("n", i)), bodies.getLast());
    }
    assertThat(Amqp.ready(channel, queue)).isZero();
    channel.txCommit();

    Channel reader = BROKER.channel();
    for (int i = 0; i < bodies.size(); i++) {
      GetResponse next = Amqp.get(reader, queue);
      assertThat(next.getProps().getHeaders()).containsEntry("n", i);
      assertThat(Arrays.equals(next.getBody(), bodies.get(i))).isTrue();
    }
    reader.queueDelete(queue);
  }

  @Test
  void aTransactionAboveTheLimitClosesOnlyItsChannel() throws Exception {
    TestBroker.onlyFunes();
    Channel channel = BROKER.channel();
    Channel other = channel.getConnection().createChannel();
    String queue = Amqp.queue(other);
    byte[] body = new byte[MIB];
    channel.txSelect();
    for (int i = 0; i < 255; i++) {
      channel.basicPublish("", queue, null, body);
    }
    assertThat(Amqp.ready(channel, queue)).isZero();
    assertOtherQueuesDeliver(BROKER.channel());

    assertThat(Amqp.error(channel, () -> channel.basicPublish("", queue, null, body)))
        .contains("channel 406", "open transactions", "268435456");

    other.txSelect();
    other.basicPublish("", queue, null, body);
    other.txCommit();
    assertThat(Amqp.ready(other, queue)).isOne();
  }

  /** Checks a stored and an exclusive queue, with a consumer and with {@code basic.get}. */
  private static void assertOtherQueuesDeliver(Channel channel) throws Exception {
    for (String queue : List.of(Amqp.queue(channel), channel.queueDeclare().getQueue())) {
      publish(channel, "", queue, body(3 * MIB));
      assertThat(Amqp.get(channel, queue).getBody()).hasSize(3 * MIB);
      List<Integer> sizes = new CopyOnWriteArrayList<>();
      channel.basicConsume(queue, true, (_, next) -> sizes.add(next.getBody().length), _ -> {});
      publish(channel, "", queue, body(3 * MIB));
      publish(channel, "", queue, body(1));
      Amqp.eventually().untilAsserted(() -> assertThat(sizes).containsExactly(3 * MIB, 1));
      channel.queueDelete(queue);
    }
  }

  private RawClient connect() throws IOException {
    clients.add(RawClient.open(BROKER.address()));
    return clients.getLast();
  }

  /** Consumes a new exclusive queue that is bound to the exchange. */
  private void subscribe(String exchange) throws IOException {
    RawClient client = connect();
    String queue = Amqp.name();
    int exclusive = 0b100;
    client.send(
        1,
        WireWriter.of(AmqpMethod.QUEUE_DECLARE).uint16(0).string(queue).uint8(exclusive).uint32(0));
    client.expect(AmqpMethod.QUEUE_DECLARE_OK);
    client.send(
        1,
        WireWriter.of(AmqpMethod.QUEUE_BIND)
            .uint16(0)
            .string(queue)
            .string(exchange)
            .string("")
            .uint8(0)
            .uint32(0));
    client.expect(AmqpMethod.QUEUE_BIND_OK);
    client.consume(queue);
  }

  private static void publish(Channel channel, String exchange, String key, byte[] body)
      throws Exception {
    channel.confirmSelect();
    channel.basicPublish(exchange, key, null, body);
    channel.waitForConfirmsOrDie(Amqp.PATIENCE.toMillis());
  }

  private static void expect(RawClient client, byte[] body) throws IOException {
    client.expect(AmqpMethod.BASIC_DELIVER);
    expectContent(client, body);
  }

  private static void expectContent(RawClient client, byte[] body) throws IOException {
    assertThat(ContentHeader.read(client.read().payload()).bodyBytes()).isEqualTo(body.length);
    for (int at = 0; at < body.length; ) {
      byte[] part = client.read().payload();
      assertThat(Arrays.equals(part, 0, part.length, body, at, at + part.length)).isTrue();
      at += part.length;
    }
  }

  private static void inParallel(List<RawClient> all, ThrowingConsumer<RawClient> action)
      throws Exception {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var result :
          all.stream().map(each -> threads.submit(() -> action.accept(each))).toList()) {
        result.get();
      }
    }
  }

  private static byte[] body(int length) {
    byte[] body = new byte[length];
    new SplittableRandom(length).nextBytes(body);
    return body;
  }
}
