package dev.funes.chaos.fault;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Address;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import dev.funes.client.Admin;
import dev.funes.client.NewQueue;
import dev.funes.client.TopicSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster accepts only the objects that its smallest node can hold. */
@Tag("slow")
class SmallHeapTest {
  private static final Duration WAIT = Duration.ofSeconds(90);
  private static final int ATTEMPTS_MAX = 2_000;

  @TempDir Path directory;

  @Test
  void rejectsNewObjectsAndKeepsServingTheStoredOnes() throws Exception {
    try (RealNodes nodes = RealNodes.withListeners(2, directory, "amqp")) {
      nodes.start(1, Map.of());
      nodes.start(2, heap(64));
      nodes.awaitHealthy();
      try (Admin admin = Admin.open(nodes.clients().build());
          Connection connection = connect(nodes, 1)) {
        Channel channel = connection.createChannel();
        channel.queueDeclare("orders", true, false, false, null);
        channel.queueDeclare("temporary", true, false, true, null);
        admin.createTopic("wide", 100, TopicSettings.DEFAULTS);

        assertFull(() -> {
          for (int i = 0; i < ATTEMPTS_MAX; i++) {
            admin.queues().create(NewQueue.named("wide-" + i).withTopic("wide"));
          }
        });
        assertFull(() -> admin.createTopic("more", 1_000, TopicSettings.DEFAULTS));
        assertFull(() -> admin.addPartitions("wide", 110));
      }

      nodes.kill(2);
      nodes.start(2, heap(60)); // Its objects now exceed its budget.
      nodes.awaitHealthy();
      try (Admin admin = Admin.open(nodes.clients().build());
          Connection connection = connect(nodes, 2)) {
        assertFull(() -> {
          Channel rejected = connection.createChannel();
          for (int i = 0; i < ATTEMPTS_MAX; i++) {
            rejected.queueDeclare("new-" + i, true, false, false, null);
          }
        });
        Channel channel = connection.createChannel();
        channel.queueDeclare("orders", true, false, false, null);
        channel.basicPublish("amq.topic", "first.use", null, new byte[1]);
        channel.basicPublish("", "orders", null, "kept".getBytes(UTF_8));
        CompletableFuture<String> received = new CompletableFuture<>();
        channel.basicConsume(
            "orders",
            true,
            (_, message) -> received.complete(new String(message.getBody(), UTF_8)),
            _ -> {});
        assertThat(received).succeedsWithin(WAIT).isEqualTo("kept");
        assertFull(() -> {
          Channel rejected = connect(nodes, 2).createChannel();
          try {
            for (int i = 0; i < ATTEMPTS_MAX; i++) {
              rejected.basicConsume("orders", (_, _) -> {}, _ -> {});
            }
          } finally {
            rejected.getConnection().abort();
          }
        });

        channel.queueDelete("temporary");
        channel.queueDelete("orders");
        for (int i = 0; i < 24; i++) {
          admin.queues().delete("wide-" + i);
        }
        admin.createTopic("more", 1, TopicSettings.DEFAULTS);
        admin.deleteTopic("more");
      }
      await()
          .atMost(WAIT)
          .untilAsserted(() ->
              assertThat(Files.readString(nodes.log(1)) + Files.readString(nodes.log(2)))
                  .contains("node 1 is ready", "node 2 is ready", "deleted topic more")
                  .containsOnlyOnce("deleted queue orders and topic orders")
                  .doesNotContain("deleted queue temporary"));
    }
  }

  private static void assertFull(ThrowingCallable creation) {
    assertThatThrownBy(creation).hasStackTraceContaining("the heap of node 2 is too small");
  }

  private static Map<String, String> heap(int mebibytes) {
    return Map.of(
        "FUNES_JAVA_OPTS",
        "-Xmx" + mebibytes + "m -XX:G1HeapRegionSize=2m -XX:TieredStopAtLevel=1");
  }

  private static Connection connect(RealNodes nodes, int node) throws Exception {
    ConnectionFactory factory = new ConnectionFactory();
    factory.setAutomaticRecoveryEnabled(false);
    return factory.newConnection(Address.parseAddresses(nodes.addresses("amqp").get(node - 1)));
  }
}
