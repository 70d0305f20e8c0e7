package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.CleanupPolicy;
import dev.funes.client.CleanupSettings;
import dev.funes.client.ClientConfig;
import dev.funes.client.Deduplication;
import dev.funes.client.LocalRetention;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.TopicSchema;
import dev.funes.client.TopicSettings;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionalProducer;
import dev.funes.record.Murmur2;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code funes get}, and the other searches by key. */
@Tag("cluster")
class GetCommandTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("http");

  private final ClientConfig config = ClientConfig.builder().servers(CLUSTER.addresses()).build();

  @Test
  void theLatestRecordOfAnyPartitionWinsUnlessItIsATombstone() {
    text("topic create prices -p 3");
    write(record("prices", 2, "k", "first", 10));
    write(
        record("prices", 0, "k", "second", 20),
        record("prices", 0, "k", "third", 30),
        record("prices", 1, null, "keyless", 40));

    assertThat(text("get prices k")).isEqualTo("third\n");
    assertThat(text("get prices k -p 2 -f %p:%o=%v")).isEqualTo("2:0=first");
    assertThat(text("get prices k --at @1970-01-01T00:00:25Z")).isEqualTo("second\n");
    assertThat(text("get prices k --at @1970-01-01T00:00:20Z")).isEqualTo("first\n");
    assertThat(text("get prices k --at 1")).isEqualTo("second\n");
    run("get prices k --at start").failedWith(ExitCode.NOT_FOUND, "no value");
    run("get prices ").failedWith(ExitCode.NOT_FOUND, "no value");

    write(record("prices", 0, "k", null, 50));
    run("get prices k").failedWith(ExitCode.NOT_FOUND, "key 'k' has no value in topic 'prices'");
    assertThat(text("get prices k --at -1")).isEqualTo("third\n");
  }

  @Test
  void badArgumentsAreRejected() {
    text("topic create empty");
    run("get emptx k").failedWith(ExitCode.NOT_FOUND, "did you mean 'empty'");
    run("get empty k -p 1").failedWith(ExitCode.NOT_FOUND, "partition");
    run("get empty k --at soon").failedWith(ExitCode.USAGE, "--at");
    run("get empty k --at " + System.currentTimeMillis())
        .failedWith(ExitCode.USAGE, "looks like a time");
    run("get empty " + "k".repeat(65_537)).failedWith(ExitCode.USAGE, "at most 65536 bytes");
  }

  @Test
  void onlyAnOpenTransactionThatHidesTheKeyIsWaitedFor() {
    text("topic create ledger");
    text("produce ledger -k k --transaction committed");
    try (var producer = TransactionalProducer.open(config, "writer")) {
      Transaction transaction = producer.begin();
      transaction.send(record("ledger", 0, "k", "aborted", 1)).join();
      run("get ledger k --timeout 3s")
          .failedWith(ExitCode.UNREACHABLE, "the open transaction of 'writer'");
      run("get ledger other").failedWith(ExitCode.NOT_FOUND, "no value");
      assertThat(text("get ledger k --at 1")).isEqualTo("committed\n");
      transaction.abort();
    }
    assertThat(text("get ledger k")).isEqualTo("committed\n");
    run("get ledger other --at 3").failedWith(ExitCode.NOT_FOUND, "no value");
  }

  @Test
  void aPastValueThatWasTrimmedIsRefused() throws Exception {
    text("topic create trimmed");
    text("produce trimmed -K = a=1 b=1 a=2");
    text("topic trim trimmed --offset 1 --yes");

    run("get trimmed a --at 2").failedWith(ExitCode.FAILED, "may have removed");
    assertThat(http("/api/v1/topics/trimmed/lookup?key=a&at=2").statusCode()).isEqualTo(410);
    assertThat(text("get trimmed b --at 2")).isEqualTo("1\n");
    run("get trimmed c").failedWith(ExitCode.NOT_FOUND, "no value");
  }

  @Test
  void aPastValueThatWasCompactedIsRefusedAlthoughAnotherPartitionHasAnOlderOne() {
    text("topic create state -p 2 --segment-age 1s --retention forever");
    // The second partition moves this key.
    write(record("state", 0, "d", "1", 10), record("state", 0, "still", "kept", 10));
    write(record("state", 1, "d", "2", 20), record("state", 1, "d", "3", 30));
    String at = " --at @1970-01-01T00:00:25Z";
    assertThat(text("get state d" + at)).isEqualTo("2\n");

    try (Admin admin = Admin.open(config)) {
      admin.alterTopic(
          "state",
          TopicSettings.DEFAULTS,
          CleanupSettings.of(CleanupPolicy.COMPACT).withMinDirtyRatio(0),
          TopicSchema.UNCHANGED,
          LocalRetention.DEFAULTS,
          Deduplication.DEFAULTS,
          /* allowDataLoss= */ true);
      Awaitility.await()
          .atMost(TieredTopic.PATIENCE)
          .until(() -> !text("replay state").contains("2"));
      admin.alterTopic("state", TopicSettings.DEFAULTS, CleanupSettings.of(CleanupPolicy.DELETE));
    }

    run("get state d" + at).failedWith(ExitCode.FAILED, "may have removed");
    assertThat(text("get state still" + at)).isEqualTo("kept\n");
    assertThat(text("get state d")).isEqualTo("3\n");
  }

  @Test
  void theOrderOfPartitionsDoesNotRestOnTimestampsAlone() {
    text("topic create skewed -p 2");
    write(record("skewed", 0, "k", "older", 2_000));
    text("get skewed k");
    write(record("skewed", 1, "k", "newer", 1_000));
    assertThat(text("get skewed k")).isEqualTo("newer\n");

    text("topic create blurred -p 2");
    for (String key : List.of("before", "d", "after")) {
      write(record("blurred", 0, key, "zero", 2_000), record("blurred", 1, key, "one", 1_000));
    }
    run("get blurred d").failedWith(ExitCode.USAGE, "unknown which was written last");
    assertThat(text("get blurred d -p 1")).isEqualTo("one\n");
  }

  @Test
  void aPastValueIsRefusedIfTheKeysNewPartitionMayHaveLostALaterOne() {
    String key =
        Stream.of("a", "b", "c", "d", "e")
            .filter(each -> Murmur2.partition(each.getBytes(UTF_8), 2) == 1)
            .findFirst()
            .orElseThrow();
    text("topic create grown -p 2");
    text(
        "topic create grown-state -p 2 --compact --max-compaction-lag 1s --tombstone-retention 1s");
    for (String topic : List.of("grown", "grown-state")) {
      write(
          record(topic, 1, "other", "x", 1),
          record(topic, 1, "other", "y", 2),
          record(topic, 0, key, "stale", 10),
          record(topic, 1, key, null, 20));
    }
    String at = " " + key + " --at @1970-01-01T00:00:25Z";

    text("topic trim grown -p 1 --to end --yes");
    run("get grown" + at).failedWith(ExitCode.FAILED, "only to partition 0");
    write(record("grown", 1, "other", "z", 21), record("grown", 0, key, "newer", 22));
    assertThat(text("get grown" + at)).isEqualTo("newer\n");

    Awaitility.await()
        .atMost(TieredTopic.PATIENCE)
        .until(() -> !text("replay grown-state -f %T,").contains("20000"));
    run("get grown-state" + at).failedWith(ExitCode.FAILED, "only to partition 0");
    assertThat(text("get grown-state" + at + " -p 0")).isEqualTo("stale\n");
  }

  @Test
  void aKeyWithASchemaIsFoundByItsDecodedForm(@TempDir Path files) throws IOException {
    text("topic create users");
    Path schema = Files.writeString(files.resolve("long.avsc"), "\"long\"");
    text("schema register users-key " + schema);
    text("schema register users-value " + schema);
    text(
        "produce users -K = "
            + IntStream.range(0, 600)
                .mapToObj(i -> i + "=" + 2 * i)
                .collect(Collectors.joining(" ")));

    assertThat(text("get users 7 -f %k")).startsWith("\0");
    assertThat(text("get users 7 --decode -f %k=%v")).isEqualTo("7=14");
    assertThat(text("replay users --key 7 --decode")).isEqualTo("14\n");
    assertThat(text("trace users --key 7")).startsWith("users 0:7,");
  }

  @Test
  void getReplayAndTraceShareTheFiltersAndReadFewRecords() throws Exception {
    text("topic create many");
    write(
        IntStream.range(0, 20_000)
            .mapToObj(i -> record("many", 0, "k" + i % 10_000, "v" + i, i))
            .toArray(ProducerRecord[]::new));
    run("get many absent").failedWith(ExitCode.NOT_FOUND, "no value");
    double indexed = metric("indexed");

    for (String command : List.of("get many k7", "replay many --key k7", "trace many --key k7")) {
      double examined = metric("examined");
      assertThat(text(command)).contains("v10007");
      assertThat(metric("examined") - examined).as(command).isBetween(1.0, 1_000.0);
    }
    assertThat(metric("indexed")).isEqualTo(indexed);
  }

  private static double metric(String kind) throws Exception {
    String name = "funes_block_filter_" + kind + "_records_total ";
    return http("/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith(name))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
        .sum();
  }

  private static HttpResponse<String> http(String path) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      URI uri = URI.create("http://" + CLUSTER.address("http", 1) + path);
      return client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }
  }

  private static ProducerRecord record(
      String topic, int partition, String key, String value, int second) {
    return new ProducerRecord(
        topic,
        partition,
        key == null ? null : key.getBytes(UTF_8),
        value == null ? null : value.getBytes(UTF_8),
        List.of(),
        1_000L * second);
  }

  private void write(ProducerRecord... records) {
    try (Producer producer = Producer.open(config)) {
      Stream.of(records).map(producer::send).toList().forEach(CompletableFuture::join);
    }
  }

  private static Cli.Result run(String line) {
    return new Cli(CLUSTER.addresses()).run(line.split(" ", -1));
  }

  private static String text(String line) {
    return run(line).succeeded().text();
  }
}
