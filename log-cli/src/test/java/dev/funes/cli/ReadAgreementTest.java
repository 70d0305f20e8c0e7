package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.LogPosition;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.RecordPosition;
import dev.funes.client.Replay;
import dev.funes.client.ReplayRange;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionalProducer;
import dev.funes.record.Murmur2;
import dev.funes.record.TimeWindow;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every way to read a topic agrees with a plain list of the acknowledged records. */
@Timeout(180)
@Tag("cluster")
class ReadAgreementTest {
  private static final long FIRST_MILLIS = System.currentTimeMillis() - 3_600_000;
  private static final int STEPS = 120;
  private static final int KEYS = 12;

  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("http");

  private record Stored(int partition, long offset, long millis, String key, String value) {
    String line() {
      return partition + " " + offset + " " + millis + " " + value;
    }
  }

  private final Cli cli = new Cli(CLUSTER.addresses());
  private final ClientConfig config = ClientConfig.builder().servers(CLUSTER.addresses()).build();
  private final List<Stored> acknowledged = new ArrayList<>();
  private Random random;
  private String topic;
  private int partitions = 1;
  private int number;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void everyReadGivesTheAcknowledgedRecords(long seed) throws Exception {
    random = new Random(seed);
    topic = "seeded" + seed;
    cli.run("topic", "create", topic, "-p", "1").succeeded();
    try (Admin admin = Admin.open(config);
        Producer plain = Producer.open(config);
        var transactions = TransactionalProducer.open(config, topic)) {
      for (int step = 0; step < STEPS; step++) {
        if (step % 50 == 49) {
          admin.addPartitions(topic, ++partitions);
        } else if (random.nextInt(4) > 0) {
          acknowledged.add(send(plain::send));
        } else {
          begin(plain, transactions).run();
        }
      }
      for (int round = 0; round < 2; round++) {
        long from = FIRST_MILLIS + random.nextInt(number * 500);
        long to = from + random.nextInt(number * 500);
        TimeWindow window = round == 0 ? TimeWindow.ALL : TimeWindow.of(from, to);
        List<Callable<List<String>>> reads =
            List.of(
                () -> replay(topic, window),
                () -> sql(window),
                () -> http(window, "oldest"),
                () -> http(window, "newest"),
                () -> java(admin, window));
        for (Callable<List<String>> read : reads) {
          assertThat(besideTransaction(plain, transactions, read))
              .containsExactlyInAnyOrderElementsOf(expected(window));
        }
        String at = round == 0 ? "end" : "@" + to + "ms";
        String fork = topic + "-fork" + round;
        besideTransaction(
            plain,
            transactions,
            () -> cli.run("topic", "fork", topic, fork, "--at", at).succeeded());
        assertThat(replay(fork, TimeWindow.ALL))
            .containsExactlyInAnyOrderElementsOf(
                expected(TimeWindow.of(null, round == 0 ? null : to)));
      }
      for (int key = 0; key < KEYS; key++) {
        String name = "k" + key;
        checkGet(
            name,
            key % 4 == 0
                ? besideTransaction(plain, transactions, () -> cli.run("get", topic, name))
                : cli.run("get", topic, name));
      }
    }
  }

  /** The only failure that is allowed is an unknown order of several partitions. */
  private void checkGet(String key, Cli.Result result) {
    List<Stored> all =
        acknowledged.stream()
            .filter(each -> each.key.equals(key))
            .sorted(Comparator.comparingInt(each -> Integer.parseInt(each.value)))
            .toList();
    if (result.exitCode() == ExitCode.USAGE) {
      assertThat(all.stream().map(Stored::partition).distinct()).hasSizeGreaterThan(1);
      result.failedWith(ExitCode.USAGE, "unknown which was written last");
      result = cli.run("get", topic, key, "-p", String.valueOf(all.getLast().partition));
    }
    assertThat(result.succeeded().lines()).containsExactly(all.getLast().value);
  }

  /** Starts the read while a transaction hides an acknowledged record, and then ends that. */
  private <T> T besideTransaction(
      Producer plain, TransactionalProducer transactions, Callable<T> read) throws Exception {
    Runnable end = begin(plain, transactions);
    var ended =
        CompletableFuture.runAsync(
            end, CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS));
    T result = read.call();
    ended.join();
    return result;
  }

  /**
   * Writes to every partition in a transaction, and a record behind it. Returns what ends the
   * transaction.
   */
  private Runnable begin(Producer plain, TransactionalProducer transactions) {
    Transaction transaction = transactions.begin();
    List<Stored> pending = new ArrayList<>();
    for (int i = 0; i < partitions; i++) {
      int partition = i;
      pending.add(
          send(record ->
              transaction.send(
                  new ProducerRecord(
                      topic,
                      partition,
                      "t".getBytes(UTF_8),
                      record.value(),
                      List.of(),
                      record.timestampMillis()))));
    }
    acknowledged.add(send(plain::send));
    if (random.nextBoolean()) {
      return transaction::abort;
    }
    pending.forEach(each ->
        acknowledged.add(new Stored(each.partition, each.offset, each.millis, "t", each.value)));
    return transaction::commit;
  }

  /** One timestamp in five lies anywhere in the past. */
  private Stored send(Function<ProducerRecord, CompletableFuture<RecordPosition>> sender) {
    number++;
    long millis =
        FIRST_MILLIS + (random.nextInt(5) == 0 ? random.nextInt(number * 1_000) : number * 1_000L);
    byte[] key = ("k" + random.nextInt(KEYS)).getBytes(UTF_8);
    var record =
        new ProducerRecord(
            topic,
            Murmur2.partition(key, partitions),
            key,
            String.valueOf(number).getBytes(UTF_8),
            List.of(),
            millis);
    RecordPosition position = sender.apply(record).join();
    return new Stored(
        position.partition(),
        position.offset(),
        millis,
        new String(key, UTF_8),
        String.valueOf(number));
  }

  private List<String> expected(TimeWindow window) {
    return acknowledged.stream()
        .filter(each -> window.contains(each.millis))
        .map(Stored::line)
        .toList();
  }

  private static String from(TimeWindow window) {
    return window.isAll() ? "start" : "@" + window.fromMillis() + "ms";
  }

  private static String to(TimeWindow window) {
    return window.isAll() ? "end" : "@" + window.untilMillis() + "ms";
  }

  private List<String> replay(String name, TimeWindow window) throws IOException {
    List<String> lines = new ArrayList<>();
    for (String line :
        cli.run("replay", name, "--from", from(window), "--to", to(window), "-f", "json")
            .succeeded()
            .lines()) {
      lines.add(line(new ObjectMapper().readTree(line)));
    }
    return lines;
  }

  private List<String> sql(TimeWindow window) {
    String query =
        "select concat_ws(' ', partition, \"offset\", epoch_ms(timestamp), value) from " + topic;
    return cli
        .run("sql", query, "--from", from(window), "--to", to(window), "-f", "csv")
        .succeeded()
        .lines()
        .stream()
        .skip(1)
        .toList();
  }

  private List<String> java(Admin admin, TimeWindow window) {
    List<String> topics = List.of(topic);
    var range =
        ReplayRange.between(
            admin.cut(
                topics,
                window.isAll()
                    ? new LogPosition.Start()
                    : new LogPosition.Timestamp(window.fromMillis())),
            admin.cut(
                topics,
                window.isAll()
                    ? new LogPosition.End()
                    : new LogPosition.Timestamp(window.untilMillis())));
    List<String> lines = new ArrayList<>();
    try (Replay replay = Replay.open(config, range)) {
      replay.forEachRemaining(each ->
          lines.add(
              new Stored(
                      each.partition(),
                      each.offset(),
                      each.record().timestampMillis(),
                      "",
                      new String(each.record().value(), UTF_8))
                  .line()));
    }
    return lines;
  }

  private List<String> http(TimeWindow window, String order) throws Exception {
    List<String> lines = new ArrayList<>();
    String position =
        "order=" + order + (window.isAll() ? "" : "&from=" + from(window) + "&until=" + to(window));
    try (HttpClient client = HttpClient.newHttpClient()) {
      while (true) {
        URI uri =
            URI.create(
                "http://%s/api/v1/topics/%s/records?limit=17&%s"
                    .formatted(CLUSTER.address("http", 1), topic, position));
        HttpResponse<String> response =
            client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        JsonNode page = new ObjectMapper().readTree(response.body());
        page.path("records").forEach(record -> lines.add(line(record)));
        if (!page.path("more").asBoolean()) {
          return lines;
        }
        position = "cursor=" + page.path("cursor").asText();
      }
    }
  }

  private static String line(JsonNode record) {
    return Stream.of("partition", "offset", "timestamp", "value")
        .map(name -> record.path(name).asText())
        .collect(Collectors.joining(" "));
  }
}
