package dev.funes.gateway.commit;

import static dev.funes.gateway.commit.SimulatedCluster.TOPIC;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.TransactionalProducer;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.commit.SimulatedClients.Attempt;
import dev.funes.gateway.commit.SimulatedClients.Report;
import dev.funes.log.PartitionLog;
import dev.funes.log.PartitionLog.Fetch.Batches;
import dev.funes.record.Marker;
import dev.funes.record.RecordBatch;
import dev.funes.state.KeyedState;
import dev.funes.transaction.GroupSlotRows;
import dev.funes.transaction.TransactionRows;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commits of nodes and the transactions of producers on one thread, while leaders change,
 * messages are lost or late, nodes crash, producers fence each other and operators abort. {@code
 * -Dfunes.rounds} continues with the following seeds.
 */
final class CommitSimulationTest {
  private static final int TRANSACTIONS = 500;
  private static final int SESSIONS = 8;
  private static final List<String> PRODUCERS = List.of("a", "b", "c", "d", "a");

  @TempDir Path directory;
  private SimulatedCluster cluster;
  private SimulatedClients clients;

  @Test
  void everyTransactionIsAtomicAndReportedTruthfully() throws IOException {
    long first = Long.getLong("funes.seed", System.nanoTime());
    for (int i = 0; i < Integer.getInteger("funes.rounds", 1); i++) {
      System.out.println("CommitSimulationTest: -Dfunes.seed=" + (first + i));
      run(first + i, directory.resolve("run-" + i));
    }
  }

  @Test
  void aSeedRepeatsItsRunAndReachesEveryKindOfReport() throws IOException {
    List<String> history = run(1, directory.resolve("first"));

    assertThat(
            clients.attempts.stream()
                .filter(each -> each.node != null)
                .map(each -> each.report)
                .distinct())
        .contains(Report.values());
    assertThat(run(1, directory.resolve("second"))).isEqualTo(history);
  }

  private List<String> run(long seed, Path files) throws IOException {
    try (var started = new SimulatedCluster(seed, files)) {
      cluster = started;
      clients = new SimulatedClients(cluster);
      cluster.startFaults();
      IntStream.range(0, SESSIONS).forEach(_ -> commit());
      PRODUCERS.forEach(this::restart);
      abortAsOperator();
      while (isRunning()) {
        assertThat(Duration.ofNanos(cluster.clock.nanos()))
            .as("progress")
            .isLessThan(Duration.ofHours(1));
        cluster.clock.advance(Duration.ofSeconds(1));
      }
      cluster.stopFaults();
      cluster.clock.advance(Duration.ofMinutes(3));
      abandonACommit();

      assertThat(cluster.faults).isEmpty();

      requireNothingOpen();
      Set<String> committed = committedValues();
      clients.attempts.forEach(attempt -> check(attempt, committed));
      Map<String, Integer> reports = new TreeMap<>();
      clients.attempts.forEach(each ->
          reports.merge(
              (each.node == null ? "producer " : "node ") + each.report, 1, Integer::sum));
      System.out.println(reports);
      return clients.attempts.stream().map(Attempt::toString).toList();
    }
  }

  /** No client uses its id again, so only the coordinator's timeout can end it. */
  private void abandonACommit() {
    SimulatedNode node = cluster.anyNode();
    PartitionId partition = TOPIC.partition(0);
    var _ = clients.commitOn(node, List.of(0), OptionalInt.of(1));
    for (int millis = 0;
        cluster.groupOf(partition).committed().slots().open(partition).isEmpty();
        millis++) {
      assertThat(millis).as("milliseconds until a slot is open").isLessThan(10_000);
      cluster.clock.advance(Duration.ofMillis(1));
    }
    cluster.crash(node.self());
    cluster.clock.advance(Duration.ofSeconds(40));
  }

  private boolean isRunning() {
    return clients.attempts.size() < TRANSACTIONS;
  }

  /** A session moves on after a crash of its node. */
  private void commit() {
    SimulatedNode node = cluster.anyNode();
    if (!node.isAlive) {
      later(this::commit);
      return;
    }
    OptionalInt queue =
        cluster.random.nextBoolean()
            ? OptionalInt.of(partitions().getFirst())
            : OptionalInt.empty();
    var _ =
        cluster
            .clock
            .orTimeout(clients.commitOn(node, partitions(), queue).copy(), 30_000)
            .whenComplete((_, _) -> later(this::commit));
  }

  private void restart(String id) {
    produceWith(id, clients.init(id));
  }

  private void produceWith(String id, CompletableFuture<TransactionalProducer> next) {
    var _ =
        next.whenComplete((producer, failure) -> {
          if (failure == null) {
            later(() -> produceWith(id, clients.produce(producer, partitions())));
          } else {
            cluster.afterMillis(2_000, () -> later(() -> restart(id)));
          }
        });
  }

  private void abortAsOperator() {
    List<String> active =
        cluster.anyNode().groups().stream()
            .flatMap(group -> group.rows().active().keySet().stream())
            .toList();
    if (!active.isEmpty()) {
      var _ = clients.abort(active.get(cluster.random.nextInt(active.size())));
    }
    cluster.afterMillis(3_000, () -> later(this::abortAsOperator));
  }

  private void later(Runnable task) {
    if (isRunning()) {
      cluster.afterMillis(cluster.random.nextInt(500), task);
    }
  }

  private List<Integer> partitions() {
    return cluster
        .random
        .ints(cluster.random.nextInt(1, 5), 0, TOPIC.partitionCount())
        .distinct()
        .boxed()
        .toList();
  }

  private void check(Attempt attempt, Set<String> committed) {
    Set<Boolean> effects = new HashSet<>();
    attempt.values.forEach(value -> effects.add(committed.contains(value)));
    if (attempt.settles) {
      effects.add(cluster.queue.acknowledged.contains((long) attempt.number));
    }
    if (attempt.commitsOffset) {
      effects.add(
          offsets().offset(SimulatedParticipants.CONSUMER_GROUP, 2, attempt.number) != null);
    }
    assertThat(effects).as("the effects of %s", attempt).hasSize(1);
    if (attempt.report == Report.COMMITTED) {
      assertThat(effects).as("the effects of %s", attempt).containsExactly(true);
    } else if (attempt.report == Report.ROLLED_BACK || !attempt.wantsCommit) {
      assertThat(effects).as("the effects of %s", attempt).containsExactly(false);
    }
    if (attempt.node == null || attempt.node.isAlive) {
      assertThat(attempt.report).as("the report of %s", attempt).isNotEqualTo(Report.NONE);
    }
    if (attempt.node != null && attempt.report == Report.IN_DOUBT) {
      assertThat(attempt.wantsCommit && attempt.node.unanswered.contains(attempt.producer))
          .as("the outcome of %s is unknown", attempt)
          .isTrue();
    }
    if (attempt.node != null && attempt.failure != null) {
      assertThat(GatewayException.from(attempt.failure).kind())
          .as("the client may repeat %s", attempt)
          .isIn(GatewayException.Kind.UNAVAILABLE, GatewayException.Kind.IN_USE);
    }
  }

  private void requireNothingOpen() {
    for (SimulatedRaftGroup group : cluster.groups) {
      assertThat(new TransactionRows(group.committed().keyed().rows()).active()).isEmpty();
    }
    for (int i = 0; i < TOPIC.partitionCount(); i++) {
      PartitionId partition = TOPIC.partition(i);
      assertThat(cluster.groupOf(partition).committed().slots().open(partition)).isEmpty();
      assertThat(log(partition).stableOffset()).isEqualTo(log(partition).endOffset());
    }
    GroupSlotRows.forEachSlot(
        offsets().rows(), (_, _, slot) -> assertThat(slot.open()).as("%s is open", slot).isFalse());
    assertThat(cluster.queue.hasOpenSlot()).as("the queue has an open slot").isFalse();
  }

  /** The values that a commit marker follows. None may occur twice. */
  private Set<String> committedValues() {
    Set<String> committed = new HashSet<>();
    for (int i = 0; i < TOPIC.partitionCount(); i++) {
      Map<Long, List<String>> open = new HashMap<>();
      PartitionLog log = log(TOPIC.partition(i));
      for (long offset = 0;
          log.fetch(offset, 1 << 20) instanceof Batches found;
          offset = found.nextOffset()) {
        for (RecordBatch batch : RecordBatch.split(found.bytes())) {
          List<String> values = open.computeIfAbsent(batch.producerId(), _ -> new ArrayList<>());
          if (!batch.isControl()) {
            batch.records(1 << 20).forEach(each -> values.add(new String(each.value(), UTF_8)));
          } else if (open.remove(batch.producerId(), values) && Marker.commits(batch)) {
            values.forEach(
                value -> assertThat(committed.add(value)).as("%s is new", value).isTrue());
          }
        }
      }
    }
    return committed;
  }

  private PartitionLog log(PartitionId partition) {
    return cluster.groupOf(partition).committed().partitions().log(partition);
  }

  private KeyedState offsets() {
    Placement placement = cluster.view.placement();
    return cluster
        .group(placement.raftGroupOfConsumerGroup(SimulatedParticipants.CONSUMER_GROUP))
        .committed()
        .keyed();
  }
}
