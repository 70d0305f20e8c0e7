package dev.funes.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.chaos.fault.RealNodes;
import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Kafka Connect runs in distributed mode, with exactly-once source connectors. */
@Tag("slow")
@Tag("ecosystem")
@Timeout(600)
final class KafkaConnectTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final List<String> lines = new ArrayList<>();
  private KafkaAccess funes;
  private Path input;
  private Path output;

  @Test
  void connectorsAndTheirOffsetsOutliveWorkersAndNodes() throws Exception {
    input = Files.createFile(directory.resolve("input.txt"));
    output = Files.createFile(directory.resolve("output.txt"));
    List<Integer> ports = FreePorts.pick(2);
    try (RealNodes nodes = RealNodes.withKafka(3, directory)) {
      nodes.startAll();
      funes = new KafkaAccess(nodes.kafkaServers());
      funes.create("lines", 1, Map.of());
      try (KafkaProcess one = worker(ports.get(0));
          KafkaProcess two = worker(ports.get(1))) {
        put(
            ports.get(0),
            "source",
            """
            {"connector.class": "FileStreamSource", "file": "%s", "topic": "lines",
             "exactly.once.support": "required"}\
            """
                .formatted(input));
        put(
            ports.get(1),
            "sink",
            """
            {"connector.class": "FileStreamSink", "file": "%s", "topics": "lines",
             "consumer.override.isolation.level": "read_committed",
             "consumer.override.session.timeout.ms": "6000"}\
            """
                .formatted(output));
        appendLines();
        awaitCopied();

        appendLines();
        nodes.kill(1);
        appendLines();
        awaitCopied();

        // The new worker has only the internal topics to learn the connectors and offsets from.
        nodes.start(1, Map.of());
        appendLines();
        one.kill();
        two.kill();
        appendLines();
        one.start();
        awaitCopied();
      }
      assertThat(funes.values("lines")).isEqualTo(lines);
    }
  }

  private void appendLines() throws IOException {
    List<String> more =
        IntStream.range(lines.size(), lines.size() + 1_000).mapToObj(i -> "line " + i).toList();
    Files.write(input, more, StandardOpenOption.APPEND);
    lines.addAll(more);
  }

  /** A sink delivers at least once. */
  private void awaitCopied() {
    patiently()
        .untilAsserted(() ->
            assertThat(Files.readAllLines(output).stream().distinct().toList()).isEqualTo(lines));
  }

  private KafkaProcess worker(int port) throws IOException {
    String config =
        """
        bootstrap.servers=%s
        listeners=http://127.0.0.1:%d
        group.id=connect
        config.storage.topic=connect-configs
        offset.storage.topic=connect-offsets
        status.storage.topic=connect-status
        key.converter=org.apache.kafka.connect.storage.StringConverter
        value.converter=org.apache.kafka.connect.storage.StringConverter
        exactly.once.source.support=enabled
        plugin.discovery=service_load
        scheduled.rebalance.max.delay.ms=0
        """
            .formatted(funes.servers(), port);
    return new KafkaProcess(
        directory.resolve("worker-" + port + ".log"),
        "org.apache.kafka.connect.cli.ConnectDistributed",
        Files.writeString(directory.resolve("worker-" + port + ".properties"), config));
  }

  /** A worker rejects requests while it starts and during a rebalance. */
  private static void put(int port, String connector, String config) {
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + port + "/connectors/" + connector + "/config"))
            .header("Content-Type", "application/json")
            .PUT(HttpRequest.BodyPublishers.ofString(config))
            .build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      patiently()
          .ignoreExceptionsInstanceOf(IOException.class)
          .untilAsserted(() -> {
            HttpResponse<String> response =
                http.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isIn(200, 201);
          });
    }
  }

  private static ConditionFactory patiently() {
    return await().atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofMillis(500));
  }
}
