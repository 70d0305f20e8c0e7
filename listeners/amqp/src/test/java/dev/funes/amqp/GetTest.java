package dev.funes.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.QueueSettings;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Consecutive gets with automatic acks, which the node commits together. */
@Tag("cluster")
class GetTest {
  private static final String[] BODIES =
      IntStream.range(0, 30).mapToObj(i -> "m" + i).toArray(String[]::new);

  @RegisterExtension static final TestBroker broker = new TestBroker();

  @Test
  void noMessageReturnsWhenTheChannelCloses() throws Exception {
    Channel channel = broker.channel();
    String queue = Amqp.queue(channel, Map.of("x-queue-type", "quorum"));
    Amqp.send(channel, queue, BODIES);

    for (int i = 0; i < BODIES.length - 1; i++) {
      GetResponse response = channel.basicGet(queue, true);
      assertThat(Amqp.text(response.getBody())).isEqualTo(BODIES[i]);
      assertThat(response.getMessageCount()).isEqualTo(BODIES.length - 1 - i);
    }
    channel.close();

    Channel other = broker.channel();
    assertThat(Amqp.text(other.basicGet(queue, true).getBody())).isEqualTo("m29");
    assertThat(other.basicGet(queue, true)).isNull();
    other.queueDelete(queue);
  }

  @Test
  void anOrderedQueueIsNotEmptyBehindItsLastMessageAndSettlesWithoutFurtherCalls()
      throws Exception {
    String queue = Amqp.name();
    try (Admin admin =
        Admin.open(ClientConfig.builder().servers(broker.cluster().addresses()).build())) {
      admin.queues().create(queue, QueueSettings.DEFAULTS.withOrderedByKey(true));
      Channel channel = broker.channel();
      for (String body : BODIES) {
        channel.basicPublish(
            "", queue, Amqp.headers(Map.of("funes-key", "k")), body.getBytes(UTF_8));
      }

      for (String body : BODIES) {
        assertThat(Amqp.text(channel.basicGet(queue, true).getBody())).isEqualTo(body);
      }

      Amqp.eventually()
          .until(() ->
              admin.queues().describe(queue).summary().figures().ackedTotal() == BODIES.length);
    }
  }
}
