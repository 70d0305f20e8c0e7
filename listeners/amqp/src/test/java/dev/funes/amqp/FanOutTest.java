package dev.funes.amqp;

import static dev.funes.amqp.Amqp.exchange;
import static dev.funes.amqp.Amqp.factory;
import static dev.funes.amqp.Amqp.queue;
import static dev.funes.amqp.Amqp.route;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.server.testing.FunesCluster;
import dev.funes.testing.LiveDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages for many stored queues, whose bodies are replicated once for each Raft group. */
@Tag("slow")
class FanOutTest {
  private static final int QUEUES = 12;

  @RegisterExtension
  static final FunesCluster cluster = FunesCluster.ofNodes(3).withListener("amqp");

  private final List<Connection> connections = new ArrayList<>();

  @AfterEach
  void disconnect() {
    connections.forEach(Connection::abort);
  }

  /** The sizes need one command, several commands, and parts for a single queue too. */
  @ParameterizedTest
  @ValueSource(ints = {200_000, 3_000_000, 6_000_000})
  void theRaftLogsGetABodyOncePerRaftGroup(int size) throws Exception {
    Channel channel = channel(1);
    String exchange = exchange(channel, "fanout");
    List<String> queues = boundQueues(channel, exchange, 2 * QUEUES, _ -> "");
    byte[] body = new byte[size];
    new Random(size).nextBytes(body);

    channel.confirmSelect();
    channel.basicPublish(exchange, "", null, body);
    channel.waitForConfirmsOrDie(Amqp.PATIENCE.toMillis());

    int raftGroups = cluster.node(1).replica().placement().dataRaftGroups().size();
    // A change of leadership can repeat a request.
    assertThat(copiesInRaftLogs(Arrays.copyOf(body, 32))).isBetween(1L, 2L * raftGroups);
    for (String queue : queues) {
      assertThat(Arrays.equals(channel.basicGet(queue, true).getBody(), body)).isTrue();
      assertThat(channel.queueDelete(queue).getMessageCount()).isZero();
    }
  }

  @Test
  void everyQueueGetsItsMessagesOnceAndInOrderWhileNodesFail() throws Exception {
    Channel channel = channel(1);
    String exchange = exchange(channel, "direct");
    List<String> queues = boundQueues(channel, exchange, QUEUES, i -> "q" + i);
    long seed = Long.getLong("funes.seed", System.nanoTime());
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    Map<String, List<String>> expected = new HashMap<>();
    channel.confirmSelect();

    for (int sent = 0; sent < 1_200; sent++) {
      // Messages for few queues take ordinary appends, between the shared ones of the others.
      double share = random.nextBoolean() ? 0.8 : 0.1;
      List<String> keys = new ArrayList<>();
      for (int i = 0; i < QUEUES; i++) {
        if (random.nextDouble() < share) {
          keys.add("q" + i);
          expected.computeIfAbsent(queues.get(i), _ -> new ArrayList<>()).add("m" + sent);
        }
      }
      Map<String, Object> headers = Map.of("BCC", keys, "padding", new byte[random.nextInt(5_000)]);
      channel.basicPublish(exchange, "", Amqp.headers(headers), ("m" + sent).getBytes(UTF_8));
      if (sent % 400 == 399 && sent < 1_000) {
        int node = 2 + sent / 400;
        cluster.kill(node);
        channel.waitForConfirmsOrDie(Amqp.PATIENCE.toMillis());
        cluster.restart(node);
      }
    }
    channel.waitForConfirmsOrDie(Amqp.PATIENCE.toMillis());

    for (String queue : queues) {
      List<String> bodies = expected.get(queue);
      assertThat(Amqp.ready(channel, queue)).isEqualTo(bodies.size());
      assertThat(new Inbox(channel, queue, true).bodies(bodies.size())).isEqualTo(bodies);
    }
  }

  @Test
  void topicsThatChangeTheirBatchesGetCopiesToo() throws Exception {
    Channel channel = channel(2);
    String exchange = exchange(channel, "fanout");
    List<String> queues = boundQueues(channel, exchange, QUEUES, _ -> "");
    route(channel, exchange, "before");
    try (Admin admin = Admin.open(ClientConfig.builder().servers(cluster.addresses()).build())) {
      admin.alterTopicConfigs(queues.get(0), Map.of("compression.type", "gzip"), Set.of());
      admin.alterTopicConfigs(
          queues.get(1), Map.of("message.timestamp.type", "LogAppendTime"), Set.of());
    }
    channel.queueDelete(queues.getLast());

    route(channel, exchange, "after");

    for (String queue : queues.subList(0, QUEUES - 1)) {
      assertThat(new Inbox(channel, queue, true).bodies(2)).containsExactly("before", "after");
    }
  }

  private static List<String> boundQueues(
      Channel channel, String exchange, int count, IntFunction<String> key) throws IOException {
    List<String> queues = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      queues.add(queue(channel));
      channel.queueBind(queues.getLast(), exchange, key.apply(i));
    }
    return queues;
  }

  private static long copiesInRaftLogs(byte[] marker) throws IOException {
    Pattern pattern = Pattern.compile(Pattern.quote(new String(marker, ISO_8859_1)));
    long count = 0;
    try (Stream<Path> files = LiveDirectory.walk(cluster.node(1).config().raftData())) {
      for (Path file :
          files.filter(each -> each.getFileName().toString().startsWith("log_")).toList()) {
        count += pattern.matcher(Files.readString(file, ISO_8859_1)).results().count();
      }
    }
    return count;
  }

  private Channel channel(int node) throws Exception {
    connections.add(factory(cluster.address("amqp", node)).newConnection());
    return connections.getLast().createChannel();
  }
}
