package dev.funes.protocols;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.chaos.fault.WallClocks;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.QueueConsumer;
import dev.funes.client.QueueRecord;
import dev.funes.client.QueueSettings;
import dev.funes.compatibility.Distribution;
import dev.funes.readme.Prerequisite;
import dev.funes.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code funes dev} continues after its machine has slept: it is frozen, and its clock jumps. */
@Tag("slow")
@Timeout(240)
class SleepTest {
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  /** Longer than every timeout between nodes and clients. */
  private static final Duration FROZEN = Duration.ofSeconds(62);

  private static final String NO_LISTENERS =
      "--kafka-port=0 --http-port=0 --amqp-port=0 --aws-port=0 --mqtt-port=0 --stomp-port=0";

  @TempDir Path directory;

  @Test
  void connectedClientsContinueAfterEightHours() throws Exception {
    Prerequisite.require(directory, "command -v faketime", "apt-get install faketime");
    List<Integer> free = FreePorts.pick(40);
    // The Raft ports are ten above the client ports.
    int port =
        free.stream()
            .filter(p -> free.containsAll(List.of(p + 1, p + 2, p + 10, p + 11, p + 12)))
            .findFirst()
            .orElseThrow();
    Path clock = Files.writeString(directory.resolve("clock"), "+0");
    ClientConfig config =
        ClientConfig.builder().servers("127.0.0.1:" + port).requestTimeout(PATIENCE).build();
    try (Distribution funes = new Distribution(directory);
        Admin admin = Admin.open(config);
        Producer producer = Producer.open(config)) {
      WallClocks.environment().forEach(funes::setEnvironment);
      funes.setEnvironment("FAKETIME_TIMESTAMP_FILE", clock.toString());
      Process dev = funes.start("dev --data=data --port=%d %s".formatted(port, NO_LISTENERS));
      await().atMost(PATIENCE).ignoreExceptions().until(() -> admin.describeCluster().healthy());
      admin.queues().create("jobs", QueueSettings.DEFAULTS);
      admin
          .queues()
          .create(
              "reminders", QueueSettings.DEFAULTS.withDelayMillis(Duration.ofHours(4).toMillis()));
      admin.queues().create("retries", QueueSettings.DEFAULTS.withDelayMillis(1_000));
      try (QueueConsumer jobs = QueueConsumer.open(config, "jobs");
          QueueConsumer reminders = QueueConsumer.open(config, "reminders")) {
        send(producer, "reminders", 1);
        send(producer, "jobs", 2);
        receive(jobs, 2);

        signal(dev, "STOP");
        try {
          Files.writeString(clock, "+8h");
          assertThat(reminders.poll(FROZEN)).isEmpty();
        } finally {
          signal(dev, "CONT");
        }

        send(producer, "jobs", 3);
        receive(jobs, 3);
        send(producer, "retries", 4);
        try (QueueConsumer retries = QueueConsumer.open(config, "retries")) {
          receive(retries, 4);
        }
        assertThat(reminders.poll(Duration.ZERO)).as("it waits for the hold").isEmpty();
      }
      await().atMost(PATIENCE).until(() -> admin.describeCluster().healthy());
      assertThat(dev.isAlive()).isTrue();
    }
  }

  private static void signal(Process process, String name) throws Exception {
    assertThat(
            new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start().waitFor())
        .isZero();
  }

  private static void send(Producer producer, String queue, int value) {
    producer
        .send(
            new ProducerRecord(
                queue, 0, null, new byte[] {(byte) value}, List.of(), ProducerRecord.NOW))
        .join();
  }

  private static void receive(QueueConsumer consumer, int value) {
    List<QueueRecord> records = consumer.poll(PATIENCE);
    assertThat(records).extracting(QueueRecord::value).containsExactly(new byte[] {(byte) value});
    records.getFirst().ack().join();
  }
}
