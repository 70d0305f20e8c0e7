package dev.funes.chaos.check;

import dev.funes.chaos.history.CheckLimits;
import dev.funes.chaos.history.FaultImpact;
import dev.funes.chaos.history.History;
import dev.funes.chaos.history.KafkaPlan;
import dev.funes.chaos.history.LoadMarks;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.OpOutcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * C12: writes keep being acknowledged. Limits each partition's longest stall without a fault,
 * during one and after one. No send of an idempotent producer may fail. Native and Kafka producers
 * are measured separately, so that neither hides a stall of the other. So is each writer of an
 * extra workload.
 *
 * <p>The limits assume spare CPU time. They are not evaluated if the calibration failed, or if an
 * overloaded run missed them.
 */
final class AvailabilityCheck implements Check {
  static final String NAME = "C12";

  /** An acknowledgement this soon after the loss of a majority may have been sent before it. */
  private static final long NOTICED_NANOS = TimeUnit.SECONDS.toNanos(2);

  /**
   * The p99 stall limit for single-node kills. Enforced only from {@link #MANY_FAULTS} kills up.
   */
  private static final long KILL_GAP_MILLIS = 3_000;

  private static final int MANY_FAULTS = 100;

  /**
   * A time in which a partition or a writer waited for an acknowledgement.
   *
   * @param acknowledgedNanos the last acknowledgement before it
   */
  private record Gap(String subject, long acknowledgedNanos, long fromNanos, long toNanos) {
    long millis() {
      return TimeUnit.NANOSECONDS.toMillis(toNanos - fromNanos);
    }

    boolean overlaps(Op.Fault fault) {
      return fromNanos < fault.endedNanos() && toNanos > fault.invokedNanos();
    }
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String title() {
    return "writes continue";
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    List<Op.Fault> faults = history.all(Op.Fault.class);
    KafkaPlan kafka = history.info().kafka();
    List<Gap> gaps = gaps(history, write -> !kafka.performed(write));
    for (Gap gap : gaps) {
      evaluate(gap, "", faults, history, verdict);
    }
    for (Gap gap : gaps(history, kafka::performed)) {
      evaluate(gap, "Kafka: ", faults, history, verdict);
    }
    verdict.count("waits", gaps.size());
    ExtraWriters.progress(history)
        .forEach((writer, times) -> {
          for (int i = 1; i < times.size(); i++) {
            long before = times.get(i - 1);
            evaluate(
                new Gap(writer, before, before, times.get(i)),
                "extra workloads: ",
                faults,
                history,
                verdict);
          }
        });
    reportFailovers("fault", _ -> true, gaps, faults, verdict);
    long afterKills =
        reportFailovers("kill", fault -> fault.name().startsWith("kill"), gaps, faults, verdict);
    if (afterKills > KILL_GAP_MILLIS) {
      verdict.red(
          "the p99 write stall after a kill was %d ms; the limit is %d ms"
              .formatted(afterKills, KILL_GAP_MILLIS));
    }
    mark(history, LoadMarks.UNCALIBRATED)
        .or(() -> mark(history, LoadMarks.OVERLOADED).filter(_ -> verdict.hasFindings()))
        .ifPresent(mark -> verdict.inconclusive("the waits are not evaluated: " + mark.detail()));
    checkFailedSends(history, verdict);
    return verdict.done("waits");
  }

  private static Optional<Op.Mark> mark(History history, String name) {
    return history.all(Op.Mark.class).stream().filter(mark -> mark.name().equals(name)).findFirst();
  }

  private static void checkFailedSends(History history, Verdict.Builder verdict) {
    for (Op.Write write : history.all(Op.Write.class)) {
      if (write.outcome() != OpOutcome.OK
          && history.info().idempotent().contains(write.producer())) {
        verdict.count("failed sends of idempotent producers", write.count());
        verdict.red(
            write.invokedNanos(),
            "%s gave up on a send to %s: %s"
                .formatted(
                    write.process(), history.info().partitionName(write.part()), write.error()));
      }
    }
  }

  /** Returns the wait for each acknowledgement, counted at most from the previous one. */
  private static List<Gap> gaps(History history, Predicate<Op.Write> wanted) {
    long stop = Op.NEVER;
    Map<Integer, List<Op.Write>> parts = new HashMap<>();
    for (Op op : history.ops()) {
      if (op instanceof Op.Write write && wanted.test(write)) {
        parts.computeIfAbsent(write.part(), _ -> new ArrayList<>()).add(write);
      } else if (op instanceof Op.Mark mark && mark.name().equals("unload")) {
        stop = mark.invokedNanos();
      }
    }
    List<Gap> gaps = new ArrayList<>();
    for (Map.Entry<Integer, List<Op.Write>> part : parts.entrySet()) {
      List<Op.Write> done =
          part.getValue().stream()
              .filter(write -> write.outcome() == OpOutcome.OK)
              .sorted(Comparator.comparingLong(Op.Write::endedNanos))
              .toList();
      String name = history.info().partitionName(part.getKey());
      long[] waitingSince = waitingSince(done);
      long before = Long.MIN_VALUE;
      for (int i = 0; i < done.size(); i++) {
        long ended = done.get(i).endedNanos();
        gaps.add(new Gap(name, before, Math.max(before, waitingSince[i]), ended));
        before = ended;
      }
      addFinalGap(name, part.getValue(), before, stop, gaps);
    }
    mark(history, LoadMarks.CALIBRATED)
        .ifPresent(mark -> gaps.removeIf(gap -> gap.toNanos() < mark.invokedNanos()));
    return gaps;
  }

  /** Returns, for each acknowledgement, the send time of the oldest write still in flight. */
  private static long[] waitingSince(List<Op.Write> done) {
    long[] since = new long[done.size()];
    long oldest = Long.MAX_VALUE;
    for (int i = done.size() - 1; i >= 0; i--) {
      oldest = Math.min(oldest, done.get(i).invokedNanos());
      since[i] = oldest;
    }
    return since;
  }

  /** Adds a gap for writes that followed the last acknowledgement and never got one. */
  private static void addFinalGap(
      String part, List<Op.Write> writes, long lastNanos, long stop, List<Gap> gaps) {
    if (stop == Op.NEVER) {
      return;
    }
    for (Op.Write write : writes) {
      if (write.invokedNanos() > lastNanos && write.invokedNanos() < stop) {
        gaps.add(new Gap(part, lastNanos, write.invokedNanos(), stop));
        return;
      }
    }
  }

  private static void evaluate(
      Gap gap, String prefix, List<Op.Fault> faults, History history, Verdict.Builder verdict) {
    if (faults.stream()
        .anyMatch(fault -> fault.name().equals("balance-partitions") && gap.overlaps(fault))) {
      verdict.most(prefix + "longest gap while partitions were balanced, ms", gap.millis());
    }
    CheckLimits limits = history.info().limits();
    long recoveryNanos = TimeUnit.MILLISECONDS.toNanos(limits.recoveryMillis());
    FaultImpact impact = FaultImpact.NONE;
    long majorityEnd = Long.MIN_VALUE;
    for (Op.Fault fault : faults) {
      long until = fault.endedNanos() == Op.NEVER ? Op.NEVER : fault.endedNanos() + recoveryNanos;
      if (fault.invokedNanos() < gap.toNanos() && until > gap.fromNanos()) {
        // Only an acknowledgement shows that the majority is back. The next write may come late.
        boolean waitsForMajority =
            fault.impact() == FaultImpact.MAJORITY
                && (until == Op.NEVER
                    || gap.acknowledgedNanos() < fault.endedNanos() + NOTICED_NANOS);
        FaultImpact effective =
            fault.impact() == FaultImpact.MAJORITY && !waitsForMajority
                ? FaultImpact.MINORITY
                : fault.impact();
        impact = impact.compareTo(effective) >= 0 ? impact : effective;
        if (waitsForMajority) {
          majorityEnd = Math.max(majorityEnd, until);
        }
      }
    }
    long allowedMillis =
        switch (impact) {
          case NONE -> limits.quietGapMillis();
          case MINORITY -> limits.faultGapMillis();
          case MAJORITY -> gap.toNanos() <= majorityEnd ? Long.MAX_VALUE : limits.faultGapMillis();
        };
    verdict.most(
        prefix
            + switch (impact) {
              case NONE -> "longest gap without a fault, ms";
              case MINORITY -> "longest gap with a majority, ms";
              case MAJORITY -> "longest gap around the loss of a majority, ms";
            },
        gap.millis());
    if (gap.millis() > allowedMillis) {
      verdict.red(
          gap.fromNanos(),
          prefix
              + "%s had no acknowledgement for %d ms %s; the limit is %d ms"
                  .formatted(
                      gap.subject(),
                      gap.millis(),
                      switch (impact) {
                        case NONE -> "without a fault";
                        case MINORITY -> "while a majority was available";
                        case MAJORITY -> "and did not recover in time after a majority was back";
                      },
                      allowedMillis));
    }
  }

  /**
   * Reports the longest stall that overlaps each fault that leaves a majority.
   *
   * @return the p99 of these stalls in milliseconds, or 0 if there were too few faults
   */
  private static long reportFailovers(
      String name,
      Predicate<Op.Fault> wanted,
      List<Gap> gaps,
      List<Op.Fault> faults,
      Verdict.Builder verdict) {
    List<Long> waits = new ArrayList<>();
    for (Op.Fault fault : faults) {
      if (fault.impact() != FaultImpact.MINORITY || !wanted.test(fault)) {
        continue;
      }
      long longest = 0;
      for (Gap gap : gaps) {
        if (gap.overlaps(fault)) {
          longest = Math.max(longest, gap.millis());
        }
      }
      waits.add(longest);
    }
    if (waits.isEmpty()) {
      return 0;
    }
    waits.sort(null);
    long p99 = waits.get((int) Math.ceil(waits.size() * 0.99) - 1);
    verdict.count("wait after a %s, median ms".formatted(name), waits.get(waits.size() / 2));
    verdict.count("wait after a %s, p99 ms".formatted(name), p99);
    return waits.size() < MANY_FAULTS ? 0 : p99;
  }
}
