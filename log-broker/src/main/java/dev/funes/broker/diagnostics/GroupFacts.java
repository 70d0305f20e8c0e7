package dev.funes.broker.diagnostics;

import dev.funes.cluster.ClusterView;
import dev.funes.proto.v1.DescribeGroupResponse;
import dev.funes.proto.v1.GroupPartition;
import java.util.List;

/**
 * What the rules know about a consumer group that its coordinator has described.
 *
 * @param view supplies the retention and the Raft groups of the described partitions
 */
record GroupFacts(
    DescribeGroupResponse group,
    ClusterView view,
    ClusterFacts cluster,
    RecentActivity recent,
    TransactionFacts transactions,
    long nowMillis) {

  /** Consumers commit every few seconds, so a smaller lag is normal. */
  static final long NORMAL_LAG_MILLIS = 15_000;

  List<GroupPartition> partitions() {
    return group.getPartitionsList();
  }

  /** The name of the group in a suggested command. */
  String argument() {
    return FindingPhrases.argument(group.getGroup(), "GROUP");
  }

  /** The partitions whose next committed offset has been waiting in a transaction for a while. */
  List<GroupPartition> staged() {
    // A consumer that commits many short transactions nearly always has staged offsets.
    return partitions().stream()
        .filter(transactions::isStaged)
        .filter(each ->
            !transactions.stagers().isEmpty()
                || (isBehind(each) && nowMillis - each.getCommitTimeMillis() > NORMAL_LAG_MILLIS))
        .toList();
  }

  boolean isBehind() {
    return partitions().stream().anyMatch(GroupFacts::isBehind);
  }

  static boolean isBehind(GroupPartition partition) {
    return isBehind(
        partition.getLagRecords(),
        partition.hasLagMillis() ? partition.getLagMillis() : Long.MAX_VALUE,
        partition.getRecordsPerSecond());
  }

  /** Producers set the timestamps, so an old record alone does not show that a group is behind. */
  static boolean isBehind(long lagRecords, long lagMillis, double recordsPerSecond) {
    return lagMillis > NORMAL_LAG_MILLIS
        && lagRecords > recordsPerSecond * NORMAL_LAG_MILLIS / 1_000;
  }

  static long lag(List<GroupPartition> partitions) {
    return partitions.stream().mapToLong(GroupPartition::getLagRecords).sum();
  }

  static long lagMillis(List<GroupPartition> partitions) {
    return partitions.stream().mapToLong(GroupPartition::getLagMillis).max().orElse(0);
  }

  /** Records committed per second over the last minute. */
  static double rate(List<GroupPartition> partitions) {
    return partitions.stream().mapToDouble(GroupPartition::getRecordsPerSecond).sum();
  }

  /** 0 if nothing was committed. */
  static long lastCommitMillis(List<GroupPartition> partitions) {
    return partitions.stream().mapToLong(GroupPartition::getCommitTimeMillis).max().orElse(0);
  }

  /** Returns "partition orders/1" or "partitions orders/1 and orders/2". */
  static String names(List<GroupPartition> partitions) {
    return FindingPhrases.named(
        "partition",
        partitions.stream().map(each -> each.getTopic() + "/" + each.getPartition()).toList());
  }
}
