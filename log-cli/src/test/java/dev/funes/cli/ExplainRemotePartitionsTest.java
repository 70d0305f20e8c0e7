package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.ClientConfig;
import dev.funes.client.ProducerRecord;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionalProducer;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One of the two nodes has no replica of the partition, and has to ask the other. */
@Tag("cluster")
class ExplainRemotePartitionsTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(2).withReplicationFactor(1);

  @Test
  void everyNodeExplainsAnOpenTransactionUntilTheSuggestedAbort() {
    run(1, "topic create prices --compact").succeeded();
    ClientConfig config = ClientConfig.builder().servers(CLUSTER.addresses()).build();
    try (TransactionalProducer producer =
            TransactionalProducer.open(config, "import", TransactionalProducer.TIMEOUT_MAX);
        Transaction transaction = producer.begin()) {
      transaction.send(ProducerRecord.of("prices", new byte[1], new byte[1])).join();

      String abort = "transaction abort import --number 1";
      awaitExplanation("'funes " + abort + "'", "compaction-held");
      run(1, abort + " --yes").succeeded();
      awaitExplanation("compaction-open-segment");
    }
  }

  private static void awaitExplanation(String... parts) {
    await()
        .atMost(Duration.ofSeconds(90))
        .untilAsserted(() -> {
          assertThat(run(1, "explain topic prices -f json").text()).contains(parts);
          assertThat(run(2, "explain topic prices -f json").text()).contains(parts);
        });
  }

  private static Cli.Result run(int node, String command) {
    return new Cli(CLUSTER.address(node)).run((command + " --timeout 60s").split(" ", -1));
  }
}
