package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.OpOutcome;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * C0: the run is valid, without which the other checks prove nothing. Writes were acknowledged,
 * every fault left evidence, the nodes became quiescent, every replica had a final read, and all
 * observers stayed active.
 */
final class RunHealth implements Check {
  private static final String READS = "replica reads";
  private static final String DELIVERIES = "deliveries to consumer groups";
  private static final String ENDS = "end offset requests";
  private static final String COMMITS = "offset commits";
  private static final String OFFSET_FETCHES = "committed offset requests";

  private static final int REPLICAS = 3;

  /** An observer that is silent for longer than this before the load ends counts as stopped. */
  private static final long SILENT_NANOS_MAX = TimeUnit.SECONDS.toNanos(90);

  @Override
  public String name() {
    return "C0";
  }

  @Override
  public String title() {
    return "the run is valid";
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    long acknowledged = 0;
    for (Op op : history.ops()) {
      switch (op) {
        case Op.Write write when write.outcome() == OpOutcome.OK -> acknowledged += write.count();
        case Op.Fault fault -> fault(fault, verdict);
        case Op.Mark mark when mark.name().equals("stuck") || mark.name().equals("red") ->
            verdict.red(mark.invokedNanos(), mark.name() + ": " + mark.detail());
        default -> {}
      }
    }
    verdict.count("acknowledged", acknowledged);
    if (acknowledged == 0) {
      verdict.red("nothing was acknowledged");
    }
    FinalLogs logs = FinalLogs.of(history);
    int parts = history.info().partitions().size();
    for (int part = 0; part < parts; part++) {
      int replicas = logs.replicas(part).size();
      if (replicas < REPLICAS) {
        verdict.red(
            "%s was read from %d replicas at the end; expected %d"
                .formatted(history.info().partitionName(part), replicas, REPLICAS));
      }
    }
    watchers(history, verdict);
    KafkaProgress.check(history, verdict);
    return verdict.count("partitions", parts).done("acknowledged");
  }

  /** Checks that every kind of observation continued until shortly before the load ended. */
  private static void watchers(History history, Verdict.Builder verdict) {
    Map<String, Long> latest = new TreeMap<>();
    List.of(READS, DELIVERIES, ENDS, COMMITS, OFFSET_FETCHES).forEach(kind -> latest.put(kind, 0L));
    long unload = 0;
    for (Op op : history.ops()) {
      if (history.info().kafka().performed(op)) {
        continue; // It must not hide that a native client has stopped.
      }
      String kind =
          switch (op) {
            case Op.Read read when read.reader() == Op.Reader.FREE -> READS;
            case Op.Read read when read.reader() == Op.Reader.GROUP -> DELIVERIES;
            case Op.End _ -> ENDS;
            case Op.Commit commit when commit.outcome() == OpOutcome.OK -> COMMITS;
            case Op.Committed _ -> OFFSET_FETCHES;
            default -> "";
          };
      if (!kind.isEmpty()) {
        latest.merge(kind, op.endedNanos(), Math::max);
      } else if (op instanceof Op.Mark mark && mark.name().equals("unload")) {
        unload = mark.invokedNanos();
      }
    }
    for (Map.Entry<String, Long> each : latest.entrySet()) {
      if (each.getValue() == 0) {
        verdict.red("there were no " + each.getKey());
      } else if (unload - each.getValue() > SILENT_NANOS_MAX) {
        verdict.red(each.getValue(), "after this time there were no " + each.getKey());
      }
    }
  }

  private static void fault(Op.Fault fault, Verdict.Builder verdict) {
    verdict.count("faults", 1);
    List<String> targets = fault.targets();
    if (fault.evidence().isEmpty()) {
      verdict.red(
          fault.invokedNanos(), "fault %s of %s left no evidence".formatted(fault.name(), targets));
    }
    if (fault.endedNanos() == Op.NEVER) {
      verdict.red(
          fault.invokedNanos(), "fault %s of %s did not end".formatted(fault.name(), targets));
    }
  }
}
