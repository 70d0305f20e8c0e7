package dev.funes.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Policy;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A policy makes exclusive queues stored ones, which must not limit their number. */
@Tag("slow")
class WideBroadcastTest {
  @RegisterExtension
  static final FunesCluster cluster = FunesCluster.ofNodes(1).withListener("amqp");

  private static final int CONNECTIONS = 13;
  private static final int QUEUES_EACH = 77;

  @Test
  void moreThanAThousandExclusiveQueuesGetAMessageAndKeepThePolicysLimit() throws Exception {
    try (Admin admin = Admin.open(ClientConfig.builder().servers(cluster.addresses()).build())) {
      admin
          .policies()
          .set(
              Policy.of("cap", ".*", Map.of("max-length", "1"))
                  .withApplyTo("queues")
                  .withOperator(true));
    }
    // The connections end with the node, which saves the deletion of each queue.
    List<Channel> channels = new ArrayList<>();
    for (int i = 0; i < CONNECTIONS; i++) {
      channels.add(Amqp.factory(cluster.address("amqp", 1)).newConnection().createChannel());
    }
    forEachQueue(
        channels,
        (channel, queue) -> {
          channel.queueDeclare(queue, false, true, false, null);
          channel.queueBind(queue, "amq.fanout", "");
        });

    Channel publisher = channels.getFirst();
    publisher.confirmSelect();
    publisher.basicPublish("amq.fanout", "old", null, null);
    publisher.basicPublish("amq.fanout", "new", null, null);
    publisher.waitForConfirmsOrDie();

    forEachQueue(
        channels,
        (channel, queue) -> {
          Amqp.eventually().until(() -> channel.messageCount(queue) == 1);
          assertThat(channel.basicGet(queue, true).getEnvelope().getRoutingKey()).isEqualTo("new");
        });
  }

  private interface QueueWork {
    void run(Channel channel, String queue) throws IOException;
  }

  private static void forEachQueue(List<Channel> channels, QueueWork work) throws Exception {
    List<Callable<Void>> tasks = new ArrayList<>();
    for (Channel channel : channels) {
      String prefix = tasks.size() + ".";
      tasks.add(() -> {
        for (int i = 0; i < QUEUES_EACH; i++) {
          work.run(channel, prefix + i);
        }
        return null;
      });
    }
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var result : threads.invokeAll(tasks)) {
        result.get();
      }
    }
  }
}
