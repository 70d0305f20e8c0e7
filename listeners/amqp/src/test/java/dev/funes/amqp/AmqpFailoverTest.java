package dev.funes.amqp;

import static dev.funes.amqp.Amqp.bound;
import static dev.funes.amqp.Amqp.error;
import static dev.funes.amqp.Amqp.eventually;
import static dev.funes.amqp.Amqp.exchange;
import static dev.funes.amqp.Amqp.factory;
import static dev.funes.amqp.Amqp.get;
import static dev.funes.amqp.Amqp.queue;
import static dev.funes.amqp.Amqp.route;
import static dev.funes.amqp.Amqp.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;
import dev.funes.amqp.v1.FrameClient;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Open;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Clients of different nodes, while the leader of their queue stops. */
@Tag("slow")
class AmqpFailoverTest {
  @RegisterExtension final FunesCluster cluster = FunesCluster.ofNodes(3).withListener("amqp");

  private static final int MESSAGES = 200;

  private final List<Connection> connections = new ArrayList<>();

  @AfterEach
  void disconnect() {
    connections.forEach(Connection::abort);
  }

  @Test
  void clientsOfOtherNodesContinueWhenTheLeaderStops() throws Exception {
    String queue = queue(channel(1));
    int leader = leaderOf(queue);
    Channel onLeader = channel(leader);
    Channel producer = channel(leader % 3 + 1);
    Channel consumer = channel((leader + 1) % 3 + 1);
    String events = exchange(producer, "fanout");
    producer.queueBind(queue, events, "");
    Inbox subscriber = new Inbox(consumer, bound(consumer, events, ""), true);
    route(producer, events, "held by the leader's client", "held by a survivor");
    assertThat(text(get(onLeader, queue).getBody())).isEqualTo("held by the leader's client");
    Inbox worker = new Inbox(consumer, queue, false);
    Inbox replay = new Inbox(consumer, queue, true, Map.of("x-stream-offset", 2));
    Delivery held = worker.next();

    List<String> sent = IntStream.range(0, MESSAGES).mapToObj(i -> "m" + i).toList();
    for (String body : sent.subList(0, MESSAGES / 2)) {
      producer.basicPublish(events, "", null, body.getBytes(UTF_8));
    }
    assertThat(error(onLeader, () -> cluster.stop(leader)))
        .isEqualTo("connection 320 CONNECTION_FORCED - the node is shutting down");
    route(producer, events, sent.subList(MESSAGES / 2, MESSAGES).toArray(String[]::new));

    assertThat(subscriber.bodies(2 + MESSAGES)).endsWith(sent.toArray(String[]::new));
    assertThat(replay.bodies(MESSAGES)).isEqualTo(sent);
    List<String> received = worker.bodies(1 + MESSAGES);
    assertThat(received.remove("held by the leader's client")).isTrue();
    assertThat(received).containsExactlyInAnyOrderElementsOf(sent);
    worker.ack(held);
    consumer.basicAck(0, true);
    consumer.close();
    assertThat(producer.basicGet(queue, true)).isNull();
  }

  @Test
  void linksOfVersion10ContinueWhenTheLeaderStops() throws Exception {
    String queue = queue(channel(1));
    int leader = leaderOf(queue);
    try (FrameClient onLeader = session(leader);
        FrameClient producer = session(leader % 3 + 1);
        FrameClient consumer = session((leader + 1) % 3 + 1)) {
      producer.attach(FrameClient.sender(queue));
      producer.publish(0, FrameClient.data("held"));
      onLeader.send(onLeader.credit(onLeader.attach(FrameClient.receiver(queue)), 1));
      onLeader.receive();
      Attach link = consumer.attach(FrameClient.receiver(queue));

      cluster.stop(leader);

      assertThat(onLeader.error())
          .isEqualTo("connection amqp:connection:forced the node is shutting down");
      assertThat(producer.publish(0, FrameClient.data("later"))).isInstanceOf(Accepted.class);
      consumer.send(consumer.credit(link, 2));
      assertThat(List.of(consumer.receive().text(), consumer.receive().text()))
          .containsExactlyInAnyOrder("held", "later");
      producer.publish(0, FrameClient.data("drained"));
      consumer.send(consumer.credit(link, 9).setDrain(true));
      assertThat(consumer.receive().text()).isEqualTo("drained");
    }
  }

  @Test
  void aDeadLetterWaitsForItsBindingAcrossALeaderChange() throws Exception {
    String exchange = Amqp.name();
    String queue =
        queue(
            channel(1),
            Map.of(
                "x-queue-type",
                "quorum",
                "x-dead-letter-exchange",
                exchange,
                "x-dead-letter-strategy",
                "at-least-once",
                "x-message-ttl",
                0));
    int leader = leaderOf(queue);
    Channel survivor = channel(leader % 3 + 1);
    Amqp.send(survivor, queue, "waits");
    survivor.exchangeDeclare(exchange, "fanout");
    cluster.stop(leader);
    try (Admin admin = Admin.open(ClientConfig.builder().servers(cluster.addresses()).build())) {
      eventually()
          .ignoreExceptions()
          .until(() ->
              admin.diagnostics().explainQueue(queue).findings().stream()
                  .anyMatch(each -> (each.text() + each.advice()).contains("no queue")));
    }

    String dead = queue(survivor);
    survivor.queueBind(dead, exchange, "");

    assertThat(text(get(survivor, dead).getBody())).isEqualTo("waits");
  }

  private FrameClient session(int node) throws IOException {
    return new FrameClient(cluster.address("amqp", node)).open(new Open()).begin(100);
  }

  private int leaderOf(String queue) {
    try (Admin admin = Admin.open(ClientConfig.builder().servers(cluster.addresses()).build())) {
      return eventually()
          .until(
              () -> admin.queues().describe(queue).partitions().getFirst().leaderNodeId(),
              id -> id > 0);
    }
  }

  private Channel channel(int node) throws Exception {
    connections.add(factory(cluster.address("amqp", node)).newConnection());
    return connections.getLast().createChannel();
  }
}
