package dev.funes.chaos.check;

import static dev.funes.chaos.check.Edit.adding;
import static dev.funes.chaos.check.Edit.replacing;
import static dev.funes.chaos.check.KeyedHistory.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.chaos.history.CheckLimits;
import dev.funes.chaos.history.FaultImpact;
import dev.funes.chaos.history.History;
import dev.funes.chaos.history.KeyedOp;
import dev.funes.chaos.history.MessageOp;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.OpOutcome;
import dev.funes.chaos.history.QueueOp;
import dev.funes.chaos.history.RunInfo;
import dev.funes.chaos.history.StoreOp;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** C12 and C13 in runs with extra workloads, frequent restarts or a scale-out. */
final class ExtraLimitsTest {
  private static final Checks CHECKS =
      new Checks(List.of(new AvailabilityCheck(), new ResourceLeakCheck()));
  private static final int SECONDS = 720;
  private static final History GOOD = good();

  private static History good() {
    List<Op> ops =
        new ArrayList<>(
            List.of(
                new QueueOp.Plan(0, 5_000),
                new Op.Mark(0, "load", ""),
                new Op.Write("p", 0, 1, OpOutcome.OK, 0, 0, 0, 0, 1, 0, ""),
                new Op.Mark(seconds(SECONDS), "unload", "")));
    for (int i = 0; i < SECONDS; i += 4) {
      long now = seconds(i);
      ops.addAll(
          List.of(
              new KeyedOp.Send("keyed-writer", now, i, 0, 0, 0, false),
              new KeyedOp.Ack(now, i, i),
              new QueueOp.Send(now, QueueOp.Queue.AMQP, i, 0),
              new QueueOp.Confirmed(now, i),
              new MessageOp.Accepted(now, MessageOp.Destination.SQS_FIFO, i),
              new StoreOp.Appended(now, 0, i, i),
              sample(i, 100, 1, 1)));
    }
    return new History(
        new RunInfo(
            1,
            1,
            "limits",
            0,
            List.of(RunInfo.TopicPlan.of("a", 1, 0).keeping(1 << 20)),
            List.of(),
            CheckLimits.DEFAULTS,
            ""),
        ops);
  }

  static List<Edit> faults() {
    return List.of(
        stall(KeyedOp.Ack.class, "keyed-writer"),
        stall(QueueOp.Confirmed.class, "chaos-amqp"),
        stall(MessageOp.Accepted.class, "chaos-sqs.fifo"),
        stall(StoreOp.Appended.class, "chaos-tiered"),
        replacing("C12", "for 720000 ms", KeyedOp.Ack.class::isInstance),
        replacing(
            "C13",
            "disk MiB grew",
            op -> op instanceof Op.Sample && op.invokedNanos() > seconds(500),
            sample(SECONDS, 200, 1, 1)),
        adding("C13", "keeps 50 MiB", sample(SECONDS, 100, 50, 1)),
        adding("C13", "no nodes with a steady phase", scaleOut(SECONDS - 10)));
  }

  @ParameterizedTest
  @MethodSource("faults")
  void aFaultFailsItsCheckAndNoOther(Edit fault) {
    fault.assertDetected(CHECKS, GOOD);
  }

  @Test
  void aScaleOutWithASteadyPhasePasses() {
    assertThat(CHECKS.run(Mutations.plus(GOOD, scaleOut(600))).verdicts()).allMatch(Verdict::green);
  }

  @Test
  void aNodeWhoseProcessesAreAllYoungIsComparedBetweenFaults() {
    Verdict verdict =
        new ResourceLeakCheck()
            .run(GOOD.with(List.of(ofNewProcess(0, 30, true), ofNewProcess(SECONDS, 30, true))));

    assertThat(verdict.green()).isTrue();
    assertThat(verdict.notes().getFirst()).contains("between faults");
  }

  @ParameterizedTest
  @CsvSource({"30, true", "60, false"})
  void theFirstSampleOfAProcessCountsUnlessItIsYoung(long lateHeapMib, boolean green) {
    List<Op> samples = new ArrayList<>();
    for (int second = 0; second <= SECONDS; second += 40) {
      samples.add(ofNewProcess(second, second < 400 ? 30 : lateHeapMib, false));
      samples.add(ofNewProcess(second + 10, 1, true));
    }

    Verdict verdict = new ResourceLeakCheck().run(GOOD.with(samples));

    assertThat(verdict.green()).isEqualTo(green);
    assertThat(verdict.notes().getFirst())
        .contains("processes", "heap KiB 30720 to " + (lateHeapMib << 10));
  }

  private static Op ofNewProcess(int second, long heapMib, boolean young) {
    return new Op.Sample(
        seconds(second),
        1,
        heapMib << 20,
        100,
        100,
        1 << 20,
        1 << 20,
        true,
        second + 1,
        0,
        young,
        -1);
  }

  private static Edit stall(Class<?> kind, String writer) {
    return replacing(
        "C12",
        writer + " had no acknowledgement for 8000 ms",
        op -> kind.isInstance(op) && op.invokedNanos() == seconds(40));
  }

  private static Op scaleOut(int endSecond) {
    return new Op.Fault(
        1, "scale-out", List.of(), FaultImpact.MINORITY, 0, seconds(endSecond), "done");
  }

  private static Op sample(int second, long diskMib, long extraMib, long pid) {
    return new Op.Sample(
        seconds(second),
        1,
        1 << 20,
        100,
        100,
        1 << 20,
        diskMib << 20,
        true,
        pid,
        extraMib << 20,
        false,
        -1);
  }
}
