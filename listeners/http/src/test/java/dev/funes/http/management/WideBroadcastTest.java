package dev.funes.http.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A policy makes exclusive queues stored ones, which must not limit their number. */
@Tag("slow")
class WideBroadcastTest {
  @RegisterExtension static final ProvisionedBroker BROKER = new ProvisionedBroker();

  private static final int CONNECTIONS = 13;
  private static final int QUEUES_EACH = 77;

  @Test
  void moreThanAThousandExclusiveQueuesGetAMessageAndKeepThePolicysLimit() throws Exception {
    BROKER.root().expect("201 PUT vhosts/@v {}");
    BROKER
        .root()
        .expect("201 PUT operator-policies/@v/cap {'pattern':'.*','definition':{'max-length':1}}");
    BROKER.user("@u", "");
    BROKER.permit("@u", "@v", ".*", ".*", ".*");
    List<Channel> channels = new ArrayList<>();
    for (int i = 0; i < CONNECTIONS; i++) {
      channels.add(BROKER.connect("@u", "@v").createChannel());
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
          await()
              .atMost(Duration.ofSeconds(60))
              .pollDelay(Duration.ZERO)
              .pollInSameThread()
              .until(() -> channel.messageCount(queue) == 1);
          assertThat(channel.basicGet(queue, true).getEnvelope().getRoutingKey()).isEqualTo("new");
          channel.queueDelete(queue);
        });
  }

  private interface QueueWork {
    void run(Channel channel, String queue) throws IOException;
  }

  private static void forEachQueue(List<Channel> channels, QueueWork work) throws Exception {
    List<Callable<Void>> tasks = new ArrayList<>();
    for (Channel channel : channels) {
      String prefix = tasks.size() + ".";
      tasks.add(
          () -> {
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
