package dev.funes.broker.diagnostics;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.DescribeTransactionResponse;
import dev.funes.proto.v1.GroupPartition;
import dev.funes.proto.v1.HeldPartition;
import dev.funes.proto.v1.HoldingTransaction;
import dev.funes.proto.v1.RaftGroup;
import dev.funes.proto.v1.Severity;
import dev.funes.proto.v1.TransactionState;
import dev.funes.proto.v1.TransactionSummary;
import dev.funes.proto.v1.TransactionTopic;
import dev.funes.units.Amounts;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Reports the transactions that delay the readers of a topic, or a consumer group. */
record TransactionRules(
    TransactionFacts facts, ClusterView view, ClusterFacts cluster, FindingCollector findings) {
  /** A transaction is a warning once it delays readers for longer than a normal lag. */
  static Severity severity(long openMillis) {
    return openMillis > GroupFacts.NORMAL_LAG_MILLIS
        ? Severity.SEVERITY_WARNING
        : Severity.SEVERITY_OK;
  }

  void reportHolders() {
    for (TransactionFacts.Holder holder : facts.holders()) {
      HoldingTransaction held = holder.held();
      List<String> names =
          held.getPartitionsList().stream()
              .sorted(
                  Comparator.comparing(HeldPartition::getTopic)
                      .thenComparingInt(HeldPartition::getPartition))
              .map(each -> each.getTopic() + "/" + each.getPartition())
              .toList();
      String effect = "holds back the readers of " + FindingPhrases.named("partition", names);
      DescribeTransactionResponse described = holder.described();
      FindingCollector.Draft finding =
          described == null
              ? undescribed(held, effect)
              : report("open-transaction", described, effect);
      finding.with(
          FindingFigures.count(
              "offsets held back",
              held.getPartitionsList().stream().mapToLong(HeldPartition::getHeldOffsets).sum()));
    }
  }

  /** Reports the partitions of a group whose offsets wait for the end of a transaction. */
  void reportStaged(List<GroupPartition> staged) {
    if (staged.isEmpty()) {
      return;
    }
    String waiting =
        " On %s, the committed offset does not move and a new owner cannot start until the transaction ends."
            .formatted(GroupFacts.names(staged));
    if (facts.stagers().isEmpty()) {
      findings
          .warning(
              "staged-offsets",
              "The group waits for a transaction that has staged its offsets." + waiting)
          .advice(
              "It ends at its timeout at the latest. 'funes transaction list --state open' shows the ids that you may describe.");
    }
    for (DescribeTransactionResponse stager : facts.stagers()) {
      report("staged-offsets", stager, "has staged offsets of the group").append(waiting);
    }
  }

  private FindingCollector.Draft undescribed(HoldingTransaction held, String effect) {
    String id = held.getTransactionalId();
    Severity severity = severity(held.getOpenMillis());
    if (id.isEmpty()) {
      return findings
          .add(
              severity,
              "open-transaction",
              "An open transaction " + effect + ". You may not describe its id.")
          .advice(
              "It ends at its timeout at the latest. An administrator can find it with 'funes transaction list --state open'.");
    }
    return findings
        .add(
            severity,
            "open-transaction",
            "Transaction %s %s. Its coordinator did not respond."
                .formatted(FindingPhrases.quoted(id), effect))
        .advice("A transaction cannot end without its coordinator. Run 'funes cluster status'.")
        .with(FindingFigures.millis("open for", held.getOpenMillis()));
  }

  private FindingCollector.Draft report(
      String code, DescribeTransactionResponse described, String effect) {
    TransactionSummary transaction = described.getTransaction();
    String id = transaction.getTransactionalId();
    String text = "Transaction %s %s.".formatted(FindingPhrases.quoted(id), effect);
    FindingCollector.Draft finding =
        transaction.getState() == TransactionState.TRANSACTION_STATE_OPEN
            ? findings
                .add(
                    severity(transaction.getOpenMillis()),
                    code,
                    "%s It has been open for %s, and is aborted after %s."
                        .formatted(
                            text,
                            Amounts.duration((double) transaction.getOpenMillis()),
                            Amounts.duration(transaction.getTimeoutMillis())))
                .advice(
                    "Wait for its producer to commit. To discard its records and offsets now, run 'funes transaction abort %s --number %d'."
                        .formatted(FindingPhrases.argument(id, "ID"), transaction.getNumber()))
            : decided(described, text);
    return finding
        .with(FindingFigures.millis("open for", transaction.getOpenMillis()))
        .with(FindingFigures.millis("timeout", (long) transaction.getTimeoutMillis()));
  }

  private FindingCollector.Draft decided(DescribeTransactionResponse described, String text) {
    TransactionSummary transaction = described.getTransaction();
    boolean commits = transaction.getState() == TransactionState.TRANSACTION_STATE_COMMITTING;
    String decision = text + " It is " + (commits ? "committed" : "aborted");
    List<Integer> unavailable =
        cluster.raftGroups(raftGroups(described)).stream()
            .filter(each -> !cluster.isAvailable(each))
            .map(RaftGroup::getRaftGroup)
            .toList();
    if (unavailable.isEmpty()) {
      return findings
          .add(
              severity(transaction.getOpenMillis()),
              "transaction-ending",
              decision + ", and its participants are being told.")
          .advice("This normally takes milliseconds. If it lasts, run 'funes cluster status'.");
    }
    return findings
        .problem(
            "transaction-ending",
            "%s, but the decision cannot reach its participants in %s, where there is no leader."
                .formatted(decision, FindingPhrases.named("Raft group", unavailable)))
        .advice(
            "Restore the quorum; see 'funes cluster status'. The transaction then completes by itself, and its decision cannot be changed.");
  }

  private Set<Integer> raftGroups(DescribeTransactionResponse described) {
    Set<Integer> ids = new HashSet<>();
    for (String group : described.getGroupsList()) {
      ids.add(view.placement().raftGroupOfConsumerGroup(group).value());
    }
    for (TransactionTopic participant : described.getTopicsList()) {
      Topic topic = view.topic(participant.getTopic());
      if (topic != null) {
        for (int partition : participant.getPartitionsList()) {
          ids.add(
              view.placement().raftGroupOf(new PartitionId(topic.topicId(), partition)).value());
        }
      }
    }
    return ids;
  }
}
