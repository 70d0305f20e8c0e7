package dev.funes.protocols;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import dev.funes.cluster.CatalogKind;
import dev.funes.compatibility.Distribution;
import dev.funes.io.Directories;
import dev.funes.server.testing.FunesCluster;
import dev.funes.store.StoreSettings;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Follows the page "Something was deleted" on three nodes, with RabbitMQ's and Qpid's clients. */
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class DeletedQueueTest {
  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final Map<String, Object> QUORUM = Map.of("x-queue-type", "quorum");
  private static final int JOBS = 30_000;
  private static final int SETTLED = 10_000;
  private static final Path STORE = temporaryDirectory();

  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(3)
          .withListener("amqp")
          .withObjectStore(new StoreSettings.Directory(STORE));

  @TempDir Path directory;

  @AfterAll
  static void deleteStore() throws IOException {
    IntStream.rangeClosed(1, 3).forEach(CLUSTER::stop); // They would register in the store again.
    Directories.deleteTree(STORE);
  }

  @Test
  void aQuorumQueueReturnsAfterAKilledRestoreWhileItsWorkerKeepsDeclaringIt() throws Exception {
    try (Distribution funes = distribution();
        var connection = rabbit(1);
        var thread = Executors.newSingleThreadExecutor()) {
      Channel channel = connection.createChannel();
      channel.exchangeDeclare("work", "direct", true);
      channel.queueDeclare("jobs", true, false, false, QUORUM);
      channel.queueBind("jobs", "work", "job");
      publish(channel, IntStream.range(0, JOBS));
      Map<Integer, Boolean> before = consume(connection.createChannel(), SETTLED + 1, SETTLED);
      assertThat(before).hasSize(SETTLED + 1);
      funes.run("backup create");
      channel.queueDelete("jobs");

      Process killed = funes.start(restore("jobs"));
      await()
          .pollInterval(Duration.ofMillis(1))
          .atMost(WAIT)
          .until(() ->
              CLUSTER.node(1).replica().metadata().catalog().count(CatalogKind.QUEUE_RESTORE) == 1);
      killed.destroyForcibly().waitFor();
      assertThat(funes.run("queue list")).noneMatch(line -> line.startsWith("jobs"));
      assertThatThrownBy(DeletedQueueTest::work).hasStackTraceContaining("takes no new queue");
      var worker =
          thread.submit(() ->
              await()
                  .ignoreExceptions()
                  .pollInSameThread()
                  .atMost(WAIT)
                  .until(DeletedQueueTest::work, Objects::nonNull));
      funes.run(restore("jobs"));
      publish(channel, IntStream.of(JOBS));

      Map<Integer, Boolean> after = worker.get();
      assertThat(after.keySet())
          .isEqualTo(IntStream.rangeClosed(SETTLED, JOBS).boxed().collect(Collectors.toSet()));
      assertThat(after.get(SETTLED)).as("the leased job is marked as redelivered").isTrue();
      assertThat(after.get(JOBS - 1)).isFalse();
    }
  }

  @Test
  void aJmsQueueReturnsWithItsPrioritiesAndItsDelayedMessages() throws Exception {
    try (Distribution funes = distribution()) {
      try (JMSContext jms = qpid(1).createContext()) {
        var queue = jms.createQueue("orders");
        jms.createProducer().send(queue, "done");
        try (var consumer = jms.createConsumer(queue)) {
          assertThat(consumer.receiveBody(String.class, WAIT.toMillis())).isEqualTo("done");
        }
        jms.createProducer().send(queue, "normal").setPriority(9).send(queue, "urgent");
        jms.createProducer().setDeliveryDelay(Duration.ofHours(1).toMillis()).send(queue, "later");
      }
      funes.run("backup create");
      funes.run("queue delete orders --yes");

      funes.run(restore("orders"));

      try (JMSContext jms = qpid(3).createContext();
          var consumer = jms.createConsumer(jms.createQueue("orders"))) {
        assertThat(consumer.receiveBody(String.class, WAIT.toMillis())).isEqualTo("urgent");
        assertThat(consumer.receiveBody(String.class, WAIT.toMillis())).isEqualTo("normal");
        assertThat(consumer.receiveNoWait()).isNull();
      }
      assertThat(funes.run("queue describe orders -f json").getFirst()).contains("\"delayed\":1");
    }
  }

  /** Declares the queue, as frameworks do on each connection, and takes all its jobs. */
  private static Map<Integer, Boolean> work() throws Exception {
    var connection = rabbit(2);
    try {
      Channel channel = connection.createChannel();
      channel.queueDeclare("jobs", true, false, false, QUORUM);
      return consume(channel, JOBS - SETTLED + 1, Integer.MAX_VALUE);
    } finally {
      connection.abort();
    }
  }

  /** Returns which of the first jobs were redelivered. It acknowledges those below a number. */
  private static Map<Integer, Boolean> consume(Channel channel, int count, int acknowledgedEnd)
      throws IOException {
    Map<Integer, Boolean> received = new ConcurrentHashMap<>();
    channel.basicQos(500);
    channel.basicConsume(
        "jobs",
        (_, delivery) -> {
          int job = Integer.parseInt(new String(delivery.getBody(), UTF_8));
          if (job < acknowledgedEnd) {
            channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
          }
          if (job <= acknowledgedEnd) {
            received.put(job, delivery.getEnvelope().isRedeliver());
          }
        },
        _ -> {});
    await().atMost(WAIT).until(() -> received.size() >= count);
    channel.basicQos(500); // The response follows the acknowledgements.
    return received;
  }

  private static void publish(Channel channel, IntStream jobs) throws Exception {
    channel.confirmSelect();
    for (int job : jobs.toArray()) {
      channel.basicPublish("work", "job", null, Integer.toString(job).getBytes(UTF_8));
    }
    channel.waitForConfirmsOrDie(WAIT.toMillis());
  }

  private static String restore(String topic) {
    return "topic restore " + topic + " --backup latest --store " + STORE;
  }

  private Distribution distribution() throws IOException {
    Distribution funes = new Distribution(directory);
    funes.setEnvironment("FUNES_SERVER", CLUSTER.addresses());
    return funes;
  }

  private static com.rabbitmq.client.Connection rabbit(int node) throws Exception {
    var factory = new com.rabbitmq.client.ConnectionFactory();
    factory.setUri("amqp://" + CLUSTER.address("amqp", node));
    return factory.newConnection();
  }

  private static JmsConnectionFactory qpid(int node) {
    return new JmsConnectionFactory("amqp://" + CLUSTER.address("amqp", node));
  }

  private static Path temporaryDirectory() {
    try {
      return Files.createTempDirectory("funes-store");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
