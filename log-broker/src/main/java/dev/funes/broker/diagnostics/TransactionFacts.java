package dev.funes.broker.diagnostics;

import dev.funes.proto.v1.DescribeTransactionResponse;
import dev.funes.proto.v1.GroupPartition;
import dev.funes.proto.v1.HoldingTransaction;
import dev.funes.proto.v1.PendingOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The transactions that delay a topic or a consumer group, as far as a principal may know them.
 *
 * @param holders the oldest transactions that hold back a stable offset, the oldest first
 * @param staged the group's partitions for which a transaction has staged an offset
 * @param stagers the oldest transactions that include the group, the oldest first
 */
record TransactionFacts(
    List<Holder> holders, Set<PendingOffset> staged, List<DescribeTransactionResponse> stagers) {
  static final TransactionFacts NONE = new TransactionFacts(List.of(), Set.of(), List.of());

  /** Most transactions end sooner, and are not worth a finding. */
  static final long REPORTED_MILLIS_MIN = 1_000;

  static final int REPORTED_MAX = 5;

  /**
   * A transaction that holds back stable offsets.
   *
   * @param held has an empty id if the principal may not describe it
   * @param described null if the id is hidden or its coordinator did not respond
   */
  record Holder(HoldingTransaction held, @Nullable DescribeTransactionResponse described) {}

  /**
   * Merges the entries of each transaction, and returns those worth a finding, the oldest first.
   */
  static List<HoldingTransaction> oldest(List<HoldingTransaction> entries) {
    Map<String, HoldingTransaction.Builder> merged = new TreeMap<>();
    for (HoldingTransaction entry : entries) {
      HoldingTransaction.Builder all =
          merged.computeIfAbsent(
              entry.getNumber() + " " + entry.getTransactionalId(),
              _ -> entry.toBuilder().clearPartitions());
      all.setOpenMillis(Math.max(all.getOpenMillis(), entry.getOpenMillis()))
          .addAllPartitions(entry.getPartitionsList());
    }
    return merged.values().stream()
        .filter(each -> each.getOpenMillis() >= REPORTED_MILLIS_MIN)
        .sorted(Comparator.comparingLong(each -> -each.getOpenMillis()))
        .limit(REPORTED_MAX)
        .map(HoldingTransaction.Builder::build)
        .toList();
  }

  boolean isStaged(GroupPartition partition) {
    return staged.contains(
        PendingOffset.newBuilder()
            .setTopic(partition.getTopic())
            .setPartition(partition.getPartition())
            .build());
  }
}
