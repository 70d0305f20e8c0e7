package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.KeyedOp;
import dev.funes.chaos.history.KeyedOp.Ack;
import dev.funes.chaos.history.KeyedOp.Kind;
import dev.funes.chaos.history.KeyedOp.Phase;
import dev.funes.chaos.history.KeyedOp.Plan;
import dev.funes.chaos.history.KeyedOp.Read;
import dev.funes.chaos.history.KeyedOp.Scope;
import dev.funes.chaos.history.KeyedOp.Seen;
import dev.funes.chaos.history.KeyedOp.Send;
import dev.funes.chaos.history.KeyedOp.Step;
import dev.funes.chaos.history.Op;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The facts that a history proves about the records and transactions of its {@link KeyedOp}s. */
final class KeyedFacts {
  /** Whether a record is part of the log for read-committed readers. */
  enum Fate {
    COMMITTED,
    ABORTED,
    UNKNOWN
  }

  final Plan plan;
  final List<Read> reads;
  final Map<Long, Send> sends = new HashMap<>();

  private final Map<Long, Long> offsets = new HashMap<>();
  private final Map<Long, Map<Phase, Long>> steps = new HashMap<>();
  private final Set<Long> seenTransactions = new HashSet<>();
  private final Map<Integer, NavigableMap<Long, Send>> committed = new HashMap<>();

  KeyedFacts(History history) {
    plan = history.all(Plan.class).getFirst();
    reads = history.all(Read.class);
    history.all(Send.class).forEach(send -> sends.put(send.id(), send));
    history.all(Ack.class).forEach(ack -> offsets.put(ack.id(), ack.offset()));
    for (Step step : history.all(Step.class)) {
      steps
          .computeIfAbsent(step.transaction(), _ -> new HashMap<>())
          .putIfAbsent(step.phase(), step.nanos());
    }
    for (Read read : reads) {
      for (Seen seen : read.records()) {
        Send send = sends.get(seen.id());
        if (send != null && send.part() == read.part()) {
          offsets.putIfAbsent(seen.id(), seen.offset());
          seenTransactions.add(send.transaction());
        }
      }
    }
    for (Send send : sends.values()) {
      if (fate(send) == Fate.COMMITTED && offset(send) >= 0) {
        committed(send.part()).put(offset(send), send);
      }
    }
  }

  static boolean hasWorkload(History history) {
    return !history.all(Plan.class).isEmpty();
  }

  static boolean hasTransactions(History history) {
    return history.all(Plan.class).stream().anyMatch(plan -> !plan.transactionWriters().isEmpty());
  }

  /** The offset at which the record was acknowledged, or else first read; -1 if there is none. */
  long offset(Send send) {
    return offsets.getOrDefault(send.id(), -1L);
  }

  /** A commit with an unknown outcome counts as committed once any of its records was read. */
  Fate fate(Send send) {
    long transaction = send.transaction();
    if (transaction == KeyedOp.NO_TRANSACTION) {
      return offset(send) >= 0 ? Fate.COMMITTED : Fate.UNKNOWN;
    }
    if (!reached(transaction, Phase.COMMITTING)
        || reached(transaction, Phase.ABORTED)
        || reached(transaction, Phase.FENCED)) {
      return Fate.ABORTED;
    }
    return reached(transaction, Phase.COMMITTED) || wasSeen(transaction)
        ? Fate.COMMITTED
        : Fate.UNKNOWN;
  }

  boolean reached(long transaction, Phase phase) {
    return steps.getOrDefault(transaction, Map.of()).containsKey(phase);
  }

  boolean wasSeen(long transaction) {
    return seenTransactions.contains(transaction);
  }

  /** The earliest time at which the record can have been committed, or {@link Op#NEVER}. */
  long visibleFromNanos(Send send) {
    return send.transaction() == KeyedOp.NO_TRANSACTION
        ? send.nanos()
        : steps.getOrDefault(send.transaction(), Map.of()).getOrDefault(Phase.COMMITTING, Op.NEVER);
  }

  /** The committed records of a partition, by offset. */
  NavigableMap<Long, Send> committed(int part) {
    return committed.computeIfAbsent(part, _ -> new TreeMap<>());
  }

  /** The committed records that lie in the range of a read, but that it did not return. */
  List<Send> missing(Read read) {
    Set<Long> returned = read.records().stream().map(Seen::id).collect(Collectors.toSet());
    return within(committed(read.part()), read).values().stream()
        .filter(send -> !returned.contains(send.id()))
        .toList();
  }

  /** The entries in the range of a read. A final read must return everything. */
  static <T> Map<Long, T> within(NavigableMap<Long, T> byOffset, Read read) {
    return read.scope() == Scope.FINAL
        ? byOffset
        : byOffset.subMap(read.fromOffset(), Math.max(read.fromOffset(), read.nextOffset()));
  }

  /** Counts the transactions that reached a phase, and fails if a writer has none. */
  void requireOfEveryWriter(List<Step> all, Phase phase, Verdict.Builder verdict) {
    String name = phase.name().toLowerCase(Locale.ROOT);
    for (String writer : plan.transactionWriters()) {
      long count =
          all.stream()
              .filter(step -> step.phase() == phase && step.process().equals(writer))
              .count();
      verdict.count(name, count);
      if (count == 0) {
        verdict.red("%s has no %s transaction".formatted(writer, name));
      }
    }
  }

  List<Read> reads(Kind kind) {
    return reads.stream().filter(read -> kind(read.part()) == kind).toList();
  }

  /** The first final read of a partition, by offset; empty if there is none. */
  NavigableMap<Long, Seen> finalLog(int part) {
    NavigableMap<Long, Seen> log = new TreeMap<>();
    reads.stream()
        .filter(read -> read.scope() == Scope.FINAL && read.part() == part)
        .findFirst()
        .ifPresent(read -> read.records().forEach(seen -> log.put(seen.offset(), seen)));
    return log;
  }

  Kind kind(int part) {
    return plan.parts().get(part).kind();
  }

  String name(int part) {
    KeyedOp.Part found = plan.parts().get(part);
    return found.topic() + "-" + found.partition();
  }

  /** The subject of a finding, such as "chaos-tx-0: the final read by keyed-scanner of node 2". */
  String describe(Read read) {
    return "%s: %s by %s%s"
        .formatted(
            name(read.part()),
            read.scope() == Scope.FINAL ? "the final read" : "a read",
            read.process(),
            read.node() == 0 ? "" : " of node " + read.node());
  }
}
