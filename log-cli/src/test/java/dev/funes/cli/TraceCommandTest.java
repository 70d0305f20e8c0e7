package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.QueueConsumer;
import dev.funes.client.RecordPosition;
import dev.funes.client.TracePage;
import dev.funes.client.TraceQuery;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionalProducer;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * {@code funes trace} and {@code funes queue peek}. Each partition is on only one of three nodes.
 */
@Tag("cluster")
class TraceCommandTest {
  private static final Duration WAIT = Duration.ofSeconds(60);

  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(3).withReplicationFactor(1);

  private final ClientConfig config = ClientConfig.builder().servers(CLUSTER.addresses()).build();

  private static Cli.Result run(String line) {
    return new Cli(CLUSTER.addresses()).run(line.split(" ", -1));
  }

  private static String text(String line) {
    return run(line).succeeded().text();
  }

  private static void fill(String topic, int records) {
    byte[] lines = ("x".repeat(500_000) + "\n").repeat(records).getBytes(UTF_8);
    new Cli(CLUSTER.addresses())
        .runWithInput(lines, "produce", topic, "--compression", "lz4")
        .succeeded();
  }

  private int leader(String queue) {
    try (Admin admin = Admin.open(config)) {
      return admin.queues().describe(queue).partitions().getFirst().leaderNodeId();
    }
  }

  @Test
  void aTraceIdSelectsBothForms() {
    String id = "6955b9000123456789abcdef01234567";
    String root = "1-6955b900-0123456789abcdef01234567";
    text("queue create spans");
    text("produce spans -H traceparent=00-" + id + "-1122334455667788-01 w3c");
    text("produce spans -H funes-aws-trace=Root=" + root + " xray");
    text("produce spans -H other=" + id + " neither");

    for (String given : List.of(id, root)) {
      assertThat(text("trace spans --trace-id " + given))
          .contains("w3c", "xray", "queue spans: waiting")
          .doesNotContain("neither");
    }
    assertThat(run("trace spans --trace-id 6955").err()).contains("must be 32 or 16 hex digits");
  }

  @Test
  void everyNodeShowsEveryState() {
    text("queue create jobs --lease 1h");
    text("produce jobs -k k acked rejected leased");
    try (QueueConsumer consumer = QueueConsumer.open(config, "jobs")) {
      consumer.receive(WAIT).orElseThrow().ack().join();
      consumer.receive(WAIT).orElseThrow().reject("bad \u001b[2Jcard").join();
      assertThat(consumer.receive(WAIT)).isPresent();
      text("queue create late --topic jobs --start-at-end");
      text("produce jobs -k k --delay 1h -H request=41 delayed");
      text("offsets commit readers jobs/0=2");

      for (int node = 1; node <= 3; node++) {
        Cli cli = new Cli(CLUSTER.address(node));
        assertThat(cli.run("trace", "jobs", "--key", "k").succeeded().text())
            .containsSubsequence(
                "jobs 0:3, written 20",
                "queue jobs: delayed until 20",
                "queue late: delayed",
                "jobs 0:2",
                "group readers: not passed, committed offset 2",
                "queue jobs: leased to ",
                "queue late: skipped",
                "jobs 0:1",
                "group readers: passed",
                "queue jobs: dead letter (rejected) since 20",
                "delivered 1 time: bad ?[2Jcard",
                "jobs 0:0",
                "queue jobs: done (acknowledged)");
        assertThat(cli.run("queue", "peek", "jobs").succeeded().lines())
            .hasSize(2)
            .last()
            .asString()
            .contains("delayed until");
      }
      assertThat(text("trace jobs -H request=41 -f json"))
          .hasLineCount(1)
          .startsWith("{\"record\":{\"topic\":\"jobs\",\"partition\":0,\"offset\":3,")
          .contains(
              "{\"name\":\"jobs\",\"state\":\"delayed\",\"deliveryCount\":0,\"untilMillis\":1");
    }
  }

  @Test
  void aPeekCoversAddedPartitionsAndLeasesNothing() {
    text("queue create grown");
    text("produce grown -k k a b");
    try (Admin admin = Admin.open(config)) {
      admin.addPartitions("grown", 3);
    }
    text("produce grown -p 2 -k k c");

    assertThat(run("queue peek grown -n 1").succeeded().err()).contains("--from 0:1");
    assertThat(text("queue peek grown --from 0:1 -f json"))
        .hasLineCount(2)
        .containsSubsequence("\"value\":\"b\"", "\"value\":\"c\"");
    assertThat(text("trace grown -k k"))
        .contains("grown 0:0", "grown 2:0")
        .doesNotContain("unknown");
    assertThat(text("queue describe grown -f json"))
        .contains("\"ready\":3,")
        .doesNotContainPattern("\"deliveredTotal\":[1-9]");
    run("trace grown -o 0").failedWith(ExitCode.USAGE, "partition is required");
    run("queue peek grwn").failedWith(ExitCode.NOT_FOUND, "did you mean 'grown'");
  }

  @Test
  void pagesFindEveryMatchOnce() {
    text("topic create many --partitions 3");
    List<CompletableFuture<RecordPosition>> wanted = new ArrayList<>();
    try (Producer producer = Producer.open(config)) {
      for (int i = 0; i < 12_000; i++) {
        boolean matches = i % 997 < 2;
        var sent =
            producer.send(
                ProducerRecord.of("many", ("k" + i).getBytes(UTF_8), null)
                    .withPriority(matches ? 1 : 0));
        if (matches) {
          wanted.add(sent);
        }
      }
    }

    List<String> found = new ArrayList<>();
    try (Admin admin = Admin.open(config)) {
      TraceQuery query =
          TraceQuery.byHeader("many", "funes-priority", new byte[] {'1'}).withMatchesMax(2);
      while (query != null) {
        TracePage page = admin.diagnostics().trace(query);
        assertThat(page.matches()).hasSizeLessThanOrEqualTo(2);
        page.matches()
            .forEach(each -> found.add(each.record().partition() + ":" + each.record().offset()));
        query = page.next();
      }
    }
    assertThat(found)
        .containsExactlyInAnyOrderElementsOf(
            wanted.stream()
                .map(CompletableFuture::join)
                .map(each -> each.partition() + ":" + each.offset())
                .toList());
    run("trace many -k none").failedWith(ExitCode.NOT_FOUND, "searched 12,000 records");
    run("trace many -k k1 --since 2999-01-01").failedWith(ExitCode.NOT_FOUND, "searched 0 records");
  }

  @Test
  void aSearchThatStopsAtItsLimitSaysSo() {
    text("topic create big --partitions 1");
    fill("big", 150);
    text("produce big -k last v");

    run("trace big -k none --scan-limit 1MiB").failedWith(ExitCode.FAILED, "raise --scan-limit");
    Cli.Result whole = run("trace big -k last").succeeded();
    assertThat(whole.text()).startsWith("big 0:150");
    assertThat(whole.err()).contains("searched 151 records");
  }

  @Test
  void transactionsAndTrimsAreExplained() {
    text("queue create ledger");
    try (TransactionalProducer producer = TransactionalProducer.open(config, "writer")) {
      Transaction transaction = producer.begin();
      transaction.send(ProducerRecord.of("ledger", new byte[] {'k'}, null)).join();
      assertThat(text("trace ledger -k k")).contains("still open", "waiting (an open transaction");
      assertThat(text("queue peek ledger -f json")).isEmpty();
      transaction.abort();
    }
    Awaitility.await()
        .atMost(WAIT)
        .untilAsserted(() ->
            assertThat(text("trace ledger -o 0"))
                .contains("skipped (its transaction was aborted)"));
    assertThat(run("trace ledger -o 1").err()).contains("is a transaction marker");
    assertThat(run("trace ledger -o 2").err()).contains("has not been written");

    text("topic trim ledger --to end --yes");
    assertThat(run("trace ledger -o 0").err()).contains("has removed offset 0");
    assertThat(run("trace ledger -k k").err()).contains("has removed older records");
  }

  @Tag("slow")
  @Test
  void aDeadLetterIsFoundInABusyTargetAndAnUnavailableOneIsNoted() {
    text("queue create source");
    String target =
        Stream.iterate(0, i -> i + 1)
            .map(i -> "target" + i)
            .limit(9)
            .filter(name ->
                run("queue create " + name).exitCode() == 0 && leader(name) != leader("source"))
            .findFirst()
            .orElseThrow();
    text("queue alter source --dead-letters queue:" + target);
    fill(target, 40);
    text("produce source -k k v");
    try (QueueConsumer consumer = QueueConsumer.open(config, "source")) {
      consumer.receive(WAIT).orElseThrow().reject("").join();
    }
    Awaitility.await()
        .atMost(WAIT)
        .untilAsserted(() ->
            assertThat(text("trace source -k k"))
                .containsSubsequence(
                    "queue source: forwarded dead letter (rejected)",
                    "dead letter of source in " + target + " 0:40",
                    ": waiting"));

    Cli survivor = new Cli(CLUSTER.address(leader("source")));
    int stopped = leader(target);
    CLUSTER.stop(stopped);
    try {
      assertThat(survivor.run("trace", "source", "-k", "k", "--timeout", "1m").succeeded().text())
          .contains(
              "queue source: done (acknowledged or forwarded",
              "note: consumer groups may be missing",
              "not known whether topic " + target + " got a copy");
    } finally {
      CLUSTER.restart(stopped);
      CLUSTER.awaitLeaders();
    }
  }

  @Test
  void theNameOfAQueueLeadsToItsTopic() {
    text("queue create mailer --topic signups");

    text("produce signups -k k v");
    assertThat(text("trace mailer -k k")).contains("signups 0:0", "queue mailer: waiting");
    run("trace signup -k k").failedWith(ExitCode.NOT_FOUND, "did you mean 'signups'");
  }
}
