package dev.funes.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The option {@code atomic-transactions} of AMQP 0-9-1, on three nodes. */
@Tag("cluster")
class AtomicCommitsTest {
  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(3)
          .withListener("amqp", Map.of("options", List.of("atomic-transactions")));

  private Connection connection;
  private Channel plain;
  private Channel worker;
  private String in;
  private String out;

  @BeforeEach
  void connect() throws Exception {
    connection = Amqp.factory(CLUSTER.address("amqp", 1)).newConnection();
    plain = connection.createChannel();
    in = Amqp.queue(plain);
    out = Amqp.queue(plain);
    Amqp.send(plain, in, "job");
    worker = connection.createChannel();
    worker.txSelect();
  }

  @AfterEach
  void close() {
    connection.abort();
  }

  @Test
  void aCommitReachesEveryBoundQueueAndSettlesEachWay() throws Exception {
    String exchange = Amqp.exchange(plain, "fanout");
    List<String> bound = List.of(Amqp.queue(plain), Amqp.queue(plain), Amqp.bound(plain, exchange));
    for (String queue : bound) {
      plain.queueBind(queue, exchange, "");
    }
    String other = Amqp.queue(plain, Amqp.deadLettersTo(out, Map.of()));
    Amqp.send(plain, other, "rejected", "requeued");
    worker.basicAck(take(in), false);
    worker.basicReject(take(other), false);
    worker.basicReject(take(other), true);
    worker.basicPublish(exchange, "", null, "copy".getBytes(UTF_8));
    worker.txCommit();
    worker.close();

    for (String queue : bound) {
      expectOnly(queue, "copy");
    }
    expectOnly(out, "rejected");
    expectOnly(other, "requeued");
    assertThat(Amqp.ready(plain, in)).isZero();
  }

  @Test
  void aMissingExchangeLeavesNothing() throws Exception {
    worker.basicAck(take(in), false);
    worker.basicPublish("", out, null, new byte[2 << 20]);
    worker.basicPublish("missing", "", null, new byte[1]);

    assertThat(Amqp.error(worker, worker::txCommit)).startsWith("channel 404");
    Amqp.send(plain, out, "later");
    expectOnly(out, "later");
    expectOnly(in, "job");
  }

  @Test
  void aLostLeaseLeavesNothing() throws Exception {
    worker.basicAck(take(in), false);
    worker.basicPublish("", out, null, new byte[1]);
    try (Admin admin = Admin.open(ClientConfig.builder().servers(CLUSTER.addresses()).build())) {
      admin.queues().rewind(in);
    }

    assertThat(Amqp.error(worker, worker::txCommit)).contains("channel 406", "lease");
    Amqp.send(plain, out, "later");
    expectOnly(out, "later");
  }

  private long take(String queue) {
    return Amqp.get(worker, queue).getEnvelope().getDeliveryTag();
  }

  private void expectOnly(String queue, String... texts) throws IOException {
    for (String text : texts) {
      assertThat(Amqp.text(Amqp.get(plain, queue).getBody())).isEqualTo(text);
    }
    assertThat(plain.basicGet(queue, true)).isNull();
  }
}
