package dev.funes.broker.diagnostics;

import static dev.funes.broker.diagnostics.TestCluster.codes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.PartitionMove;
import dev.funes.cluster.PartitionMoves;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.CompactionReport;
import dev.funes.proto.v1.DescribeTopicResponse;
import dev.funes.proto.v1.ExplainResponse;
import dev.funes.proto.v1.GetActivityHistoryResponse;
import dev.funes.proto.v1.GroupActivity;
import dev.funes.proto.v1.Series;
import dev.funes.proto.v1.Severity;
import dev.funes.proto.v1.TopicLag;
import dev.funes.proto.v1.TransactionState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TopicRulesTest {
  private final DescribeTopicResponse.Builder topic = DescribeTopicResponse.newBuilder();
  private final List<GroupActivity> groups = new ArrayList<>();
  private TestCluster cluster = new TestCluster(3);
  private RecentActivity recent = RecentActivity.NONE;
  private final List<CompactionReport> compaction = new ArrayList<>();
  private ClusterView view = TestTransactions.view("delete");
  private TransactionFacts transactions = TransactionFacts.NONE;

  /** The topic is in Raft groups 1 and 2. */
  @BeforeEach
  void describeTopic() {
    topic.getTopicBuilder().setName("orders");
    topic.addPartitionsBuilder().setPartition(0).setRaftGroup(1).setEndOffset(5_000);
    topic.addPartitionsBuilder().setPartition(1).setRaftGroup(2).setEndOffset(0);
  }

  private ExplainResponse explain() {
    return new TopicRules(
            topic.build(), cluster.facts(), recent, groups, view, transactions, compaction, 1 << 20)
        .explain();
  }

  private void addGroup(String name, String topicName, long lagMillis) {
    TopicLag.Builder lag =
        TopicLag.newBuilder().setTopic(topicName).setLagRecords(900).setLagMillis(lagMillis);
    groups.add(GroupActivity.newBuilder().setGroup(name).addTopics(lag).build());
  }

  @Test
  void troubleElsewhereRaisesNoAlarm() {
    cluster.raftGroup(3).clearLeader();
    cluster.replica(3, 1).setStall("it hangs");
    addGroup("other", "payments", 100_000);
    addGroup("quick", "orders", 2_000);
    assertThat(codes(explain())).containsExactly("healthy");
  }

  @Test
  void lostQuorumNamesTheNodesThatAreNeeded() {
    cluster = new TestCluster(5);
    cluster.stop(5);
    assertThat(explain().getFindings(0).getText())
        .isEqualTo("Node 5 is unreachable, which leaves 2 partitions with fewer replicas.");
    cluster.stop(4);
    assertThat(explain().getFindings(0).getText()).endsWith("stop if another node fails.");
    cluster.stop(3);
    assertThat(explain().getFindings(0).getText())
        .isEqualTo(
            "Partitions 0 and 1 have no leader and cannot accept records. Raft groups 1 and 2 need 1 of nodes 3, 4 and 5 for a quorum.");
  }

  @Test
  void electionIsDistinguishedFromALostQuorum() {
    cluster.raftGroup(2).clearLeader().clearVoters();
    assertThat(explain().getFindings(0).getText())
        .startsWith("Partition 1 has no leader")
        .contains("an election should end");
  }

  @Test
  void replicasAndDisksAreReportedWithTheProblemFirst() {
    cluster.replica(1, 1).setLagEntries(5_000);
    cluster.replica(1, 2).setStall("it hangs");
    cluster.node(3).setDiskShort(true).getScrubBuilder().setDamagedSegments(2);
    assertThat(codes(explain()))
        .containsExactly("disk-full", "replica-behind", "replica-stalled", "corrupt-segments");
    assertThat(explain().getSeverity()).isEqualTo(Severity.SEVERITY_PROBLEM);
  }

  @Test
  void errorsLaggingGroupsAndSkewAreWarnings() {
    recent =
        new RecentActivity(
            GetActivityHistoryResponse.newBuilder()
                .addTimeMillis(1)
                .addSeries(Series.newBuilder().setName("errors").addValues(7))
                .build());
    addGroup("slow", "orders", 100_000);
    topic.getPartitionsBuilder(0).setEndOffset(500_000);
    assertThat(codes(explain())).containsExactly("request-errors", "lagging-group", "skew");
    assertThat(explain().getSeverity()).isEqualTo(Severity.SEVERITY_WARNING);
  }

  @Test
  void openTransactionIsNamedAndBecomesAWarningWithAge() {
    transactions = TestTransactions.holding(TestTransactions.open("import", 3_000));
    assertThat(codes(explain())).containsExactly("healthy", "open-transaction");

    transactions = TestTransactions.holding(TestTransactions.open("import", 40_000));
    assertThat(explain().getSeverity()).isEqualTo(Severity.SEVERITY_WARNING);
    assertThat(explain().getSummary())
        .isEqualTo("Transaction \"import\" holds back the readers of partition orders/0.");
    assertThat(explain().getFindings(0).getText()).contains("open for 40 s", "aborted after");
    assertThat(explain().getFindings(0).getAdvice())
        .contains("'funes transaction abort import --number 7'");
  }

  @Test
  void transactionalIdStaysOutOfCommandsIfAShellCouldMisreadIt() {
    transactions = TestTransactions.holding(TestTransactions.open("a; reboot", 40_000));
    assertThat(explain().getFindings(0).getAdvice()).contains("abort ID --number 7");
  }

  @Test
  void decidedTransactionIsAProblemIfAParticipantHasNoLeader() {
    var decided = TestTransactions.open("import", 3_000);
    decided.getTransactionBuilder().setState(TransactionState.TRANSACTION_STATE_COMMITTING);
    transactions = TestTransactions.holding(decided);
    assertThat(codes(explain())).containsExactly("healthy", "transaction-ending");

    cluster.stop(2, 3);
    assertThat(codes(explain())).containsExactly("no-leader", "transaction-ending");
    assertThat(explain().getFindings(1).getSeverity()).isEqualTo(Severity.SEVERITY_PROBLEM);
    assertThat(explain().getFindings(1).toString())
        .contains("cannot reach its participants")
        .doesNotContain("abort");
  }

  @Test
  void eachCompactedPartitionGetsItsFirstCause() {
    view = TestTransactions.view("compact");
    transactions = TestTransactions.holding(TestTransactions.open("import", 3_000));
    CompactionReport.Builder report = CompactionReport.newBuilder().setHasNewerRecords(true);
    compaction.add(report.setPartition(1).build());
    compaction.add(report.setPartition(0).setDirtyBytes(10).build());
    compaction.add(report.setPartition(2).build());
    compaction.add(report.setPartition(3).setDue(true).build());
    assertThat(codes(explain()))
        .containsExactly(
            "healthy",
            "open-transaction",
            "compaction-due",
            "compaction-held",
            "compaction-below-ratio",
            "compaction-open-segment");

    compaction.add(
        report.setPartition(4).setProblem("node 2 has too little free disk space").build());
    assertThat(explain().getSummary()).isEqualTo("Compaction fails on partition 4.");
    assertThat(explain().getFindings(0).getText()).contains("disk space");
    ClusterFacts limited = new ClusterFacts(cluster.facts().description(), false);
    assertThat(
            new TopicRules(
                    topic.build(), limited, recent, groups, view, transactions, compaction, 1 << 20)
                .explain()
                .toString())
        .contains("compaction-failing")
        .doesNotContain("disk space");
  }

  @Test
  void compactionWaitsOnlyForTheMoveThatRuns() {
    view = TestTransactions.view("compact");
    List<PartitionMove> moves = new ArrayList<>();
    for (int partition = 0; partition < 2; partition++) {
      compaction.add(CompactionReport.newBuilder().setPartition(partition).setDue(true).build());
      PartitionId id = view.topic("orders").partition(partition);
      moves.add(
          new PartitionMove(
              id,
              view.placement().raftGroupOf(id),
              new RaftGroupId(3),
              PartitionMove.Phase.WAITING,
              1,
              0));
    }
    var partitions = view.placement().partitions().withMoves(PartitionMoves.NONE.withAll(moves));
    view = view.with(view.placement().withPartitions(partitions), view.members());

    assertThat(codes(explain())).containsExactly("healthy", "compaction-moving", "compaction-due");
    assertThat(explain().getFindings(1).getText()).contains("partition 0 waits for its move");
  }

  @Test
  void textStaysShortWithManyPartitions() {
    IntStream.range(2, 10_000)
        .forEach(i -> topic.addPartitionsBuilder().setPartition(i).setRaftGroup(1));
    cluster.stop(2, 3);
    assertThat(explain().getSummary())
        .startsWith("Partitions 0, 1, 2, 3, 4 and 9,995 more have no leader");
  }
}
