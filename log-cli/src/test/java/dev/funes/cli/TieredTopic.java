package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.record.Compression;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A topic of one partition with small segments. The key of record n is n, and its timestamp 1000 n.
 */
record TieredTopic(String servers, String name) {
  static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int VALUE_BYTES = 20_000;

  TieredTopic create() {
    new Cli(servers)
        .run("topic", "create", name, "--segment-bytes", "1MiB", "--local-retention", "0s")
        .succeeded();
    return this;
  }

  ClientConfig config() {
    return ClientConfig.builder().servers(servers).compression(Compression.NONE).build();
  }

  /** Odd numbers have the higher priority. */
  ProducerRecord record(int number) {
    return new ProducerRecord(
            name,
            0,
            Integer.toString(number).getBytes(UTF_8),
            "v".repeat(VALUE_BYTES).getBytes(UTF_8),
            List.of(),
            1_000L * number)
        .withPriority(number % 2);
  }

  /** Writes these records, of which about 50 fill a segment. */
  TieredTopic produce(int from, int to) {
    try (Producer producer = Producer.open(config())) {
      IntStream.range(from, to)
          .mapToObj(number -> producer.send(record(number)))
          .toList()
          .forEach(CompletableFuture::join);
    }
    return this;
  }

  void awaitOffloaded(long offset) {
    try (Admin admin = Admin.open(config())) {
      await()
          .atMost(PATIENCE)
          .until(() ->
              admin.describeTopic(name).remoteRecords().values().stream()
                  .anyMatch(remote -> remote.localStartOffset() > offset));
    }
  }

  /** The keys that a reading command prints. */
  List<String> keys(String... command) {
    return new Cli(servers)
        .run(Stream.concat(Stream.of(command), Stream.of("-f", "%k\\n")).toArray(String[]::new))
        .succeeded()
        .lines();
  }

  static List<String> numbers(int from, int to) {
    return IntStream.range(from, to).mapToObj(Integer::toString).toList();
  }
}
