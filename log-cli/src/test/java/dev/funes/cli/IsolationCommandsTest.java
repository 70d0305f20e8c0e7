package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.client.ClientConfig;
import dev.funes.client.ProducerRecord;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionalProducer;
import dev.funes.server.testing.FunesCluster;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The topic has a and b committed, x aborted, c committed, and y and o aborted. */
@Timeout(120)
@Tag("cluster")
class IsolationCommandsTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withInitialRebalanceDelayMillis(0);

  private static TransactionalProducer producer;

  @BeforeAll
  static void write() {
    run("topic create t -p 1");
    ClientConfig config = ClientConfig.builder().servers(CLUSTER.addresses()).build();
    producer = TransactionalProducer.open(config, "id", TransactionalProducer.TIMEOUT_MAX);
    send("a", "b").commit();
    send("x").abort();
    send("c").commit();
    send("y").abort();
    send("o").abort();
  }

  @AfterAll
  static void close() {
    producer.close();
  }

  @Test
  void consumeAndReplayReadCommittedUnlessAskedOtherwise() {
    for (String command : List.of("consume t -e", "replay t")) {
      assertThat(run(command).lines()).containsExactly("a", "b", "c");
      assertThat(run(command + " --isolation uncommitted").lines())
          .containsExactly("a", "b", "x", "c", "y", "o");
      new Cli(CLUSTER.addresses())
          .run((command + " --isolation dirty").split(" ", -1))
          .failedWith(ExitCode.USAGE, "--isolation must be committed or uncommitted");
    }
  }

  @Test
  void theLastRecordsAreCountedWithoutMarkersAndAbortedRecords() {
    assertThat(run("consume t -e --tail 2").lines()).containsExactly("b", "c");
    assertThat(run("replay t --from -2 --to -1").lines()).containsExactly("b");
    assertThat(run("consume t -e -o -2 --isolation uncommitted").lines()).containsExactly("y", "o");
  }

  @Test
  void aGroupCommitsPastTheMarkersAtTheEnd() {
    assertThat(run("consume t -e -g g").lines()).containsExactly("a", "b", "c");

    assertThat(run("offsets show g").lines().get(1)).matches("t/0 +11 +11 +0 .*");
  }

  @Test
  void aResumedCopyCountsRecords() {
    run("topic create copy -p 1");

    assertThat(run("replay t --into copy").err()).contains("3 records copied into copy, 0 already");
    assertThat(run("replay t --into copy").err()).contains("0 records copied into copy, 3 already");
  }

  @Test
  void aReadWithAnEndNamesTheTransactionThatItWaitsFor() {
    run("topic create held -p 1");
    Transaction open = producer.begin();
    open.send(ProducerRecord.of("held", null, new byte[1])).join();
    run("produce held acknowledged");

    for (String command :
        List.of(
            "consume held -e",
            "consume held -e -g h",
            "replay held",
            "replay held --to 2",
            "replay held --to held/0=2",
            "replay held --to @2100-01-01",
            "topic fork held forked")) {
      new Cli(CLUSTER.addresses())
          .run((command + " --timeout 1s").split(" ", -1))
          .failedWith(ExitCode.UNREACHABLE, "the open transaction of 'id'");
    }
    assertThat(run("replay held --to 0").lines()).isEmpty();
    open.abort();
    assertThat(run("replay held").lines()).containsExactly("acknowledged");
  }

  @Test
  void aCopyResumesAlthoughItsRecordsWereDeleted() {
    run("topic create emptied -p 2");
    run("replay t --into emptied");
    run("topic trim emptied --to end --yes");

    assertThat(run("replay t --into emptied").err())
        .contains("0 records copied into emptied, 3 already");
  }

  private static Transaction send(String... values) {
    Transaction transaction = producer.begin();
    for (String value : values) {
      var _ = transaction.send(ProducerRecord.of("t", null, value.getBytes(UTF_8)));
    }
    transaction.flush();
    return transaction;
  }

  private static Cli.Result run(String line) {
    return new Cli(CLUSTER.addresses()).run(line.split(" ", -1)).succeeded();
  }
}
