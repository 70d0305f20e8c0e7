package dev.funes.broker.diagnostics;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.Topic;
import dev.funes.log.LogSettings;
import dev.funes.proto.v1.DescribeTransactionResponse;
import dev.funes.proto.v1.HeldPartition;
import dev.funes.proto.v1.HoldingTransaction;
import dev.funes.proto.v1.TransactionState;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Facts about a transaction that has written to partition 0 of the topic orders. */
final class TestTransactions {
  private TestTransactions() {}

  static ClusterView view(String cleanupPolicy) {
    Placement placement =
        Placement.of("test", List.of(new NodeEndpoint(new NodeId(1), "host", 1, 2)));
    return ClusterView.empty(placement)
        .with(
            new Topic(
                "orders", 1, 5, LogSettings.DEFAULTS, Map.of("cleanup.policy", cleanupPolicy)));
  }

  static DescribeTransactionResponse.Builder open(String id, long openMillis) {
    DescribeTransactionResponse.Builder described = DescribeTransactionResponse.newBuilder();
    described.addTopicsBuilder().setTopic("orders").addPartitions(0);
    described
        .getTransactionBuilder()
        .setTransactionalId(id)
        .setNumber(7)
        .setState(TransactionState.TRANSACTION_STATE_OPEN)
        .setOpenMillis(openMillis)
        .setTimeoutMillis(60_000);
    return described;
  }

  static TransactionFacts holding(DescribeTransactionResponse.Builder described) {
    HoldingTransaction held =
        HoldingTransaction.newBuilder()
            .setTransactionalId(described.getTransaction().getTransactionalId())
            .addPartitions(HeldPartition.newBuilder().setTopic("orders").setHeldOffsets(9))
            .build();
    return new TransactionFacts(
        List.of(new TransactionFacts.Holder(held, described.build())), Set.of(), List.of());
  }
}
