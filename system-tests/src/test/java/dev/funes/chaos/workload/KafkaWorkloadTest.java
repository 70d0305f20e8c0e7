package dev.funes.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.chaos.check.CheckReport;
import dev.funes.chaos.check.Checks;
import dev.funes.chaos.history.History;
import dev.funes.chaos.history.KafkaPlan;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.RecordKey;
import dev.funes.chaos.history.RunClock;
import dev.funes.chaos.history.RunInfo;
import dev.funes.client.NodeAddress;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Records the history of real Kafka clients once. It must pass the checks, and must fail them when
 * only its Kafka operations are changed.
 */
@Tag("slow")
final class KafkaWorkloadTest {
  private static final WorkloadSettings SETTINGS =
      Runs.settings("kafka").withKafka(new KafkaLoad(1, 300, List.of(KafkaLoad.Protocol.values())));
  private static final KafkaPlan PLAN = SETTINGS.kafkaPlan();
  private static final int PRODUCER = PLAN.producers().getFirst();
  private static final long FIRST_KEY = RecordKey.of(PRODUCER, 0, 0);

  @RegisterExtension
  static final FunesCluster cluster = FunesCluster.ofNodes(3).withListener("kafka");

  private static History history;

  @BeforeAll
  static void record(@TempDir Path dir) throws IOException {
    List<NodeAddress> nodes = Runs.nodes(cluster);
    RunInfo info = Runs.info(SETTINGS, 3);
    RunClock clock = RunClock.started();
    History.begin(dir, info);
    try (Workload workload =
        Workload.start(
            nodes,
            () -> cluster.addresses("kafka"),
            ClientAccess.PLAINTEXT,
            SETTINGS,
            info,
            dir,
            clock)) {
      await()
          .atMost(Duration.ofSeconds(90))
          .pollInterval(Duration.ofMillis(500))
          .until(() -> workload.delivered() > 0 && hasEnoughOperations(History.load(dir)));
    }
    assertThat(Quiescence.await(nodes, ClientAccess.PLAINTEXT, 60)).isEmpty();
    FinalReads.fromNodes(nodes, ClientAccess.PLAINTEXT, Duration.ofMinutes(1), info, dir, clock);
    history = History.load(dir);
  }

  private static boolean hasEnoughOperations(History partial) {
    return partial.all(Op.Read.class).stream()
                .filter(KafkaWorkloadTest::isReaderOfPartition0)
                .count()
            > 10
        && partial.all(Op.Write.class).stream()
            .anyMatch(
                write -> write.producer() == PRODUCER && write.part() == 0 && write.firstSeq() > 10)
        && partial.all(Op.Commit.class).stream().anyMatch(commit -> !PLAN.performed(commit));
  }

  private static boolean isReaderOfPartition0(Op.Read read) {
    return read.process().equals(KafkaReader.NAME) && read.part() == 0;
  }

  @Test
  void theRecordedHistoryPasses() {
    CheckReport report = Runs.check(history);

    assertThat(report.isGreen()).as(report.text()).isTrue();
    assertThat(report.text()).contains("Kafka records acknowledged", "Kafka commits");
  }

  @Test
  void aRunWithoutKafkaOperationsIsInvalid() {
    assertFails(
        without(PLAN::performed),
        "C0",
        "Kafka producer " + PRODUCER + " had no record acknowledged");
  }

  @Test
  void aReaderThatReadNothingMakesTheRunInvalid() {
    assertFails(
        without(op -> op instanceof Op.Read read && isReaderOfPartition0(read)),
        "C0",
        "kafka-reader read kafka");
  }

  @ParameterizedTest
  @ValueSource(strings = {"kafka-eager", "kafka-cooperative", "kafka-consumer"})
  void aGroupThatCommittedNothingMakesTheRunInvalid(String group) {
    assertFails(
        without(op -> op instanceof Op.Commit commit && commit.group().equals(group)),
        "C0",
        group + " committed kafka");
  }

  @Test
  void aLostRecordIsFound() {
    assertFails(
        withFinalKeys(key -> key == FIRST_KEY ? key + 1 : key), "C1", RecordKey.text(FIRST_KEY));
  }

  @Test
  void aDuplicateIsFound() {
    assertFails(
        withFinalKeys(key -> key == FIRST_KEY + 1 ? FIRST_KEY : key), "C2", "is duplicated");
  }

  @Test
  void reorderedRecordsAreFound() {
    assertFails(
        withFinalKeys(key -> key == FIRST_KEY || key == FIRST_KEY + 1 ? key ^ 1 : key),
        "C4",
        "is stored after");
  }

  @Test
  void aSkippedReadIsFound() {
    Op second =
        history.all(Op.Read.class).stream()
            .filter(KafkaWorkloadTest::isReaderOfPartition0)
            .toList()
            .get(1);

    assertFails(without(second::equals), "C5", "kafka-reader was at offset");
  }

  @ParameterizedTest
  @ValueSource(strings = {"kafka-eager", "kafka-cooperative", "kafka-consumer"})
  void aCommitOfUndeliveredRecordsIsFound(String group) {
    assertFails(
        without(op -> op instanceof Op.Read read && read.group().equals(group)),
        "C7",
        "group " + group + " committed offset");
  }

  @ParameterizedTest
  @ValueSource(strings = {"kafka-eager", "kafka-cooperative", "kafka-consumer"})
  void aLostCommitIsFound(String group) {
    History changed =
        map(op ->
            op instanceof Op.Committed read && read.group().equals(group)
                ? new Op.Committed(
                    read.process(), read.invokedNanos(), read.endedNanos(), group, read.part(), -1)
                : op);

    assertFails(changed, "C11", "had already been committed");
  }

  @Test
  void nativeAcknowledgementsDoNotHideAKafkaStall() {
    long delay = Duration.ofMinutes(1).toNanos();
    History changed =
        map(op ->
            op instanceof Op.Write w && PLAN.performed(w)
                ? new Op.Write(
                    w.process(),
                    w.invokedNanos(),
                    w.endedNanos() + delay,
                    w.outcome(),
                    w.part(),
                    w.producer(),
                    w.epoch(),
                    w.firstSeq(),
                    w.count(),
                    w.firstOffset(),
                    w.error())
                : op);

    assertFails(changed, "C12", "Kafka: kafka");
  }

  private static void assertFails(History changed, String check, String finding) {
    Checks one =
        new Checks(
            Checks.all().checks().stream().filter(each -> each.name().equals(check)).toList());
    CheckReport report = one.run(changed);

    assertThat(report.red()).as(report.text()).containsExactly(check);
    assertThat(report.text()).contains(finding);
  }

  private static History without(Predicate<Op> unwanted) {
    return history.with(history.ops().stream().filter(unwanted.negate()).toList());
  }

  private static History map(UnaryOperator<Op> change) {
    return history.with(history.ops().stream().map(change).toList());
  }

  /** Changes which records the final logs hold. */
  private static History withFinalKeys(LongUnaryOperator change) {
    return map(op ->
        op instanceof Op.Read read && read.reader() == Op.Reader.FINAL
            ? withKeys(read, change)
            : op);
  }

  private static Op.Read withKeys(Op.Read read, LongUnaryOperator change) {
    LongStream.Builder runs = LongStream.builder();
    for (int i = 0; i < read.runs().length; i += 3) {
      for (long j = 0; j < read.runs()[i + 2]; j++) {
        runs.add(read.runs()[i] + j).add(change.applyAsLong(read.runs()[i + 1] + j)).add(1);
      }
    }
    return new Op.Read(
        read.process(),
        read.invokedNanos(),
        read.endedNanos(),
        read.reader(),
        read.node(),
        read.group(),
        read.part(),
        read.fromOffset(),
        read.nextOffset(),
        read.endOffset(),
        runs.build().toArray(),
        read.bad());
  }
}
