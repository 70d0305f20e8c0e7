package dev.funes.broker.queue.engine.machine;

import dev.funes.broker.ConsumerStall;
import dev.funes.broker.LastAttempts;
import dev.funes.broker.queue.engine.partition.GrantIsolation;
import dev.funes.broker.queue.engine.partition.LeaseGrant;
import dev.funes.broker.queue.engine.partition.QueuePartitionState;
import dev.funes.broker.queue.engine.rows.HolderNames;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.proto.v1.Holding;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The holders that get no records for now, because of {@link LastAttempts}: either they hold a
 * record alone, or they must settle what they hold before they get one. Nothing of this is stored.
 */
public final class IsolatedHolders {
  /** A holder with more passed leases in a partition holds no record alone. */
  private static final int PASSED_LEASES_MAX = 16;

  private static final class Entry {
    final ConsumerStall stall = new ConsumerStall();
    int held;
    boolean holdsAlone;

    /** The partition of the record that waits until the holder has no other. */
    @Nullable QueuePartitionState awaited;

    long awaitedOffset;

    /** The wait also ends when another consumer takes that record. */
    boolean isWithheld() {
      UnsettledRange range = awaited == null ? null : awaited.rangeAt(awaitedOffset);
      return !stall.hasStalled()
          && (holdsAlone || (range != null && range.state() == UnsettledRange.State.READY));
    }
  }

  private final QueueStateMachine machine;
  private final SiblingFences fences;

  /** Only holders that have leases. */
  private final Map<String, Entry> entries = new HashMap<>();

  private boolean isLoaded;

  IsolatedHolders(QueueStateMachine machine) {
    this.machine = machine;
    this.fences = new SiblingFences(machine);
  }

  /** True if the holder gets nothing until it has settled its records. */
  public boolean isWithheld(String holder) {
    Entry entry = entries.get(holder);
    return entry != null && entry.isWithheld();
  }

  /**
   * True if the holder has had to wait since it last held nothing. A session with several leaders
   * waits on its own node, so this is all that a leader knows of it.
   */
  public boolean wasWithheld(String holder) {
    Entry entry = entries.get(holder);
    return entry != null && !entry.stall.hasStalled();
  }

  /** Must follow the addition of a partition. */
  void reload() {
    isLoaded = false;
  }

  /** Notices the leases that have ended. Must precede the grants of a step. */
  void update(QueueStep step) {
    if (!isLoaded) {
      isLoaded = true;
      load(attempts(step));
    }
    fences.expire(step);
    for (var each = entries.entrySet().iterator(); each.hasNext(); ) {
      Map.Entry<String, Entry> next = each.next();
      int held = held(next.getKey());
      if (held == 0) {
        each.remove();
      } else if (held != next.getValue().held) {
        next.getValue().held = held;
        next.getValue().stall.progressed();
      }
    }
  }

  /** Like {@link #isWithheld}, for a holder that is asking, which starts its wait. */
  boolean withholds(QueueStep step, LeaseCall call) {
    Entry entry = entries.get(call.holder());
    return (entry != null && entry.isWithheld() && waits(step, call, entry))
        || fences.withholds(step, call);
  }

  /** Answers a session that has a record to take alone from some leader. */
  Holding probe(QueueStep step, LeaseCall call) {
    if (!fences.claim(step, call)) {
      return Holding.HOLDING_RECORDS;
    }
    if (held(call.holder()) == 0) {
      return Holding.HOLDING_NOTHING;
    }
    return waits(step, call, entry(call.holder()))
        ? Holding.HOLDING_RECORDS
        : Holding.HOLDING_STALLED;
  }

  /** Must precede a grant. False if an earlier grant of this step has isolated the holder. */
  boolean prepare(QueueStep step, LeaseCall call, LeaseGrant grant) {
    if (!grant.holder().equals(HolderNames.TRANSFER)) {
      grant.isolate(new GrantIsolation(attempts(step), () -> holding(call)));
    }
    return !withholds(step, call);
  }

  /** Must follow each partition of a grant. */
  void granted(LeaseCall call, LeaseGrant grant, QueuePartitionState source) {
    GrantIsolation isolation = grant.isolation();
    // With records from elsewhere, the caller decides when to ask again.
    boolean awaits = isolation.hasDeclined() && call.holding() == Holding.HOLDING_NOTHING;
    Entry entry =
        HolderNames.isConsumer(grant.holder()) && (awaits || isolation.isAlone())
            ? entry(grant.holder())
            : entries.get(grant.holder());
    if (entry == null) {
      return;
    }
    entry.holdsAlone |= isolation.isAlone();
    if (awaits) {
      entry.awaited = source;
      entry.awaitedOffset = isolation.declinedOffset();
    }
    if (!grant.deliveries().isEmpty()) {
      entry.stall.progressed();
    }
  }

  private Holding holding(LeaseCall call) {
    Entry entry = entries.get(call.holder());
    if (entry != null && entry.stall.hasStalled() && call.holding() == Holding.HOLDING_NOTHING) {
      return Holding.HOLDING_STALLED;
    }
    return call.holding() == Holding.HOLDING_NOTHING && held(call.holder()) > 0
        ? Holding.HOLDING_RECORDS
        : call.holding();
  }

  private static boolean waits(QueueStep step, LeaseCall call, Entry entry) {
    long leaseMillis = Math.min(call.leaseMillis(step), step.rules().settings().getLeaseMillis());
    long millis = entry.stall.waitMillis(step.elapsedMillis(), leaseMillis);
    if (millis > 0) {
      step.wakeIn(millis);
    }
    return millis > 0;
  }

  private Entry entry(String holder) {
    return entries.computeIfAbsent(
        holder,
        _ -> {
          Entry entry = new Entry();
          entry.held = held(holder);
          return entry;
        });
  }

  private int held(String holder) {
    if (!HolderNames.isConsumer(holder)) {
      return 0;
    }
    int held = 0;
    for (QueuePartitionState state : machine.partitions()) {
      held += state.window().leasedByHolder().getOrDefault(holder, 0);
    }
    return held;
  }

  /**
   * Finds the records that an earlier leader has leased alone. Their holder may have others, if it
   * has since extended a lease that had expired.
   */
  private void load(LastAttempts attempts) {
    for (QueuePartitionState state : machine.partitions()) {
      List<UnsettledRange> ranges = new ArrayList<>(state.window().timed());
      for (String holder : state.window().leasedByHolder().keySet()) {
        Stream.iterate(
                state.passed().firstLease(holder, 0),
                Objects::nonNull,
                last -> state.passed().firstLease(holder, last.leaseId()))
            .limit(PASSED_LEASES_MAX)
            .forEach(ranges::add);
      }
      for (UnsettledRange range : ranges) {
        if (range.state() == UnsettledRange.State.LEASED
            && attempts.areReached(range.counted() - 1)
            && HolderNames.isConsumer(range.holder())
            && (range.uncounted() == 0 || held(range.holder()) == 1)) {
          entry(range.holder()).holdsAlone = true;
        }
      }
    }
  }

  private static LastAttempts attempts(QueueStep step) {
    return new LastAttempts(step.rules().settings().getDeliveriesMax());
  }
}
