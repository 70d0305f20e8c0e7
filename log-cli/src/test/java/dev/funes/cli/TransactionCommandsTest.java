package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cli.common.ExitCode;
import dev.funes.client.ClientConfig;
import dev.funes.client.ProducerRecord;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionalProducer;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code funes produce --transaction} and {@code funes transaction}. */
@Tag("cluster")
class TransactionCommandsTest {
  private static final Duration WAIT = Duration.ofSeconds(60);

  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  private final Cli cli = new Cli(CLUSTER.addresses());
  private String topic = "";

  @BeforeEach
  void createTopic(TestInfo test) {
    topic = test.getTestMethod().orElseThrow().getName();
    cli.run("topic", "create", topic, "-p", "2").succeeded();
  }

  private Cli.Result produce(String input, String... options) {
    return cli.runWithInput(
        input.getBytes(UTF_8),
        Stream.concat(Stream.of("produce", topic, "--transaction"), Stream.of(options))
            .toArray(String[]::new));
  }

  private static String json(int partition, String value) {
    return "{\"partition\":%d,\"value\":\"%s\"}\n".formatted(partition, value);
  }

  private void awaitValues(String... values) {
    await()
        .atMost(WAIT)
        .untilAsserted(() ->
            assertThat(cli.run("consume", topic, "-e").succeeded().lines())
                .containsExactlyInAnyOrder(values));
  }

  /** Later records are visible only if no transaction is left open. */
  private void assertAborted() {
    cli.run("produce", topic, "-p", "0", "later").succeeded();
    await()
        .atMost(WAIT.dividedBy(2))
        .until(() -> !cli.run("consume", topic, "-e").lines().isEmpty());
    awaitValues("later");
  }

  @Test
  void commitsAcrossPartitionsAndReportsTheOffsets() {
    List<String> report =
        produce(json(1, "a") + json(0, "b"), "-f", "json", "--report", "json").succeeded().lines();

    assertThat(report)
        .containsExactly(
            "{\"line\":1,\"topic\":\"" + topic + "\",\"partition\":1,\"offset\":0}",
            "{\"line\":2,\"topic\":\"" + topic + "\",\"partition\":0,\"offset\":0}");
    awaitValues("a", "b");
  }

  @Test
  void badInputAbortsAndReportsNoOffsets() {
    Cli.Result result =
        produce(json(0, "a").repeat(20_000) + json(7, "b"), "-f", "json", "--report", "json")
            .failedWith(ExitCode.USAGE, "line 20001: partition 7 does not exist");

    assertThat(result.err()).contains("nothing was committed");
    assertThat(result.out()).isEmpty();
    assertAborted();
  }

  @Test
  void aRejectedRecordAbortsAndNamesItsLine() {
    Cli.Result result =
        produce("a\n" + "x".repeat(33 << 20) + "\nc\n", "-p", "0")
            .failedWith(ExitCode.FAILED, "line 2: record size exceeds");

    assertThat(result.err()).contains("nothing was committed");
    assertAborted();
  }

  @Test
  void aTimeoutAborts() {
    produce("a\n", "--transaction-timeout", "1ms")
        .failedWith(ExitCode.CONFLICT, "nothing was committed");
    assertAborted();
  }

  @Test
  void listsDescribesAndAbortsAnOpenTransaction() {
    ClientConfig config = ClientConfig.builder().servers(CLUSTER.addresses()).build();
    String id = "billing 1";
    try (TransactionalProducer producer = TransactionalProducer.open(config, id);
        Transaction transaction = producer.begin()) {
      cli.run("transaction", "abort", id).failedWith(ExitCode.CONFLICT, "no open transaction");
      transaction.send(new ProducerRecord(topic, 0, null, new byte[1], List.of(), 0)).join();

      assertThat(
              cli.run("transaction", "ls", "--state", "open", "--prefix", "bill")
                  .succeeded()
                  .text())
          .containsPattern("ID +STATE +NUMBER +STARTED +OPEN-FOR +TIMEOUT\nbilling 1 +open +1 ");
      assertThat(cli.run("transaction", "list", "--open-for", "1h", "-f", "json").succeeded().out())
          .isEmpty();
      assertThat(cli.run("transaction", "describe", id).succeeded().text())
          .contains("transaction 1: open, started ")
          .containsPattern(topic + " +0");
      assertThat(cli.run("transaction", "describe", id, "-f", "json").succeeded().text())
          .startsWith(
              "{\"transactionalId\":\"" + id + "\",\"state\":\"open\",\"abortReason\":null,")
          .contains("\"partitions\":[{\"topic\":\"" + topic + "\",\"partition\":0}],\"groups\":[]");
      assertThat(cli.run("transaction", "abort", id, "--number", "2", "--yes").exitCode())
          .isEqualTo(ExitCode.CONFLICT);

      cli.run("transaction", "abort", id).failedWith(ExitCode.USAGE, "requires --yes");
      assertThat(cli.run("transaction", "abort", id, "--dry-run").succeeded().text())
          .contains("would abort transaction 1 of billing 1", topic);

      assertThat(cli.run("transaction", "abort", id, "--yes").succeeded().lines())
          .containsExactly("aborted transaction 1 of billing 1");

      assertThat(cli.run("transaction", "describe", id).text()).contains("(operator)");
      assertAborted();
    }
    cli.run("transaction", "describe", "nobody").failedWith(ExitCode.NOT_FOUND, "nobody");
  }
}
