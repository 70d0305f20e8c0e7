package dev.funes.broker.queue.engine.call;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.queue.engine.log.QueuePartitionLog;
import dev.funes.broker.queue.engine.machine.QueueCall;
import dev.funes.broker.queue.engine.machine.QueueStateMachine;
import dev.funes.broker.queue.engine.partition.QueuePartitionState;
import dev.funes.broker.queue.engine.rows.DropReason;
import dev.funes.broker.queue.engine.rows.PurgedTail;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.rows.WaitingRow;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.broker.queue.engine.window.PassedRecords;
import dev.funes.proto.v1.PurgeQueueResponse;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Drops the ready and delayed records that exist when it starts, and optionally the leased ones.
 * The records of an open transaction do not exist yet, so they stay.
 */
public final class PurgeCall extends QueueCall<PurgeQueueResponse> {
  /** Limits the size of the rows of one step. */
  public static final int OPEN_TRANSACTIONS_MAX = 4_096;

  private final Map<QueuePartitionState, TailScan> scans = new LinkedHashMap<>();

  /** For each partition, the offset below which records are dropped. */
  private final Map<Integer, Long> ends = new HashMap<>();

  private final boolean includeLeased;
  private final List<Integer> partitions;
  private long count;

  public PurgeCall(boolean includeLeased) {
    this(includeLeased, List.of());
  }

  /** Purges only the given partitions, unless there are none. */
  public PurgeCall(boolean includeLeased, List<Integer> partitions) {
    super(Phase.SLICED);
    this.partitions = partitions;
    this.includeLeased = includeLeased;
  }

  @Override
  public boolean run(QueueStateMachine machine, QueueStep step) {
    if (ends.isEmpty()) {
      try {
        if (!scanTails(machine, step)) {
          return false;
        }
      } catch (QueuePartitionLog.UnreadableException e) {
        return giveUp(step, BrokerErrors.unavailable(String.valueOf(e.getMessage())));
      }
      if (scans.values().stream().mapToInt(scan -> scan.result().open().size()).sum()
          > OPEN_TRANSACTIONS_MAX) {
        String message =
            "a queue cannot be purged while its topic has more than %d open transactions in one Raft group"
                .formatted(OPEN_TRANSACTIONS_MAX);
        return giveUp(
            step,
            BrokerErrors.overLimit(
                ErrorCode.LIMIT_EXCEEDED, "queue", message, OPEN_TRANSACTIONS_MAX));
      }
      scans.forEach((state, scan) -> skipUnread(step, state, scan));
      resume(step);
    }
    for (QueuePartitionState state : machine.partitions(partitions)) {
      if (!dropRows(step, state, ends.getOrDefault(state.partition(), 0L))) {
        return false;
      }
    }
    machine.respond(this, PurgeQueueResponse.newBuilder().setCount(count).build());
    return true;
  }

  /** Pauses the partitions, so that they deliver no record that a scan has counted. */
  private boolean scanTails(QueueStateMachine machine, QueueStep step) {
    if (scans.isEmpty()) {
      for (QueuePartitionState state : machine.partitions(partitions)) {
        scans.put(state, new TailScan(state));
        state.cursor().pause(true);
      }
    }
    return scans.values().stream().allMatch(scan -> scan.proceed(step));
  }

  private void resume(QueueStep step) {
    scans.keySet().forEach(state -> state.cursor().pause(false));
    step.wakeIn(0);
  }

  private boolean giveUp(QueueStep step, BrokerError error) {
    resume(step);
    fail(error, false);
    return true;
  }

  private void skipUnread(QueueStep step, QueuePartitionState state, TailScan scan) {
    PurgedTail tail = scan.result();
    state.purged().nextMovedTo(state.firstUnread());
    long purgedEarlier = state.purged().replace(tail);
    count(state, Math.max(0, state.skipTo(scan.from()) + tail.remaining() - purgedEarlier));
    state.cursor().restartTurns();
    step.requireProgressWrite();
    ends.put(state.partition(), state.next());
    state.passed().startSweep();
  }

  /**
   * Waiting and passed records come first, because between two steps they can move into the window.
   */
  private boolean dropRows(QueueStep step, QueuePartitionState state, long end) {
    while (state.waiting().lowestOffset() < end) {
      if (!step.hasBudget()) {
        return false;
      }
      List<WaitingRow> slice = state.waiting().scan(0, end, QueueStep.SLICE_RECORDS);
      slice.forEach(state.waiting()::remove);
      count(state, slice.size());
    }
    if (!dropPassed(step, state, end)) {
      return false;
    }
    for (UnsettledRange range : List.copyOf(state.window().from(0))) {
      if (drops(range) && range.from() < end) {
        if (!step.hasBudget()) {
          return false;
        }
        count(state, state.window().extract(range, range.from(), Math.min(range.to(), end)).size());
      }
    }
    return true;
  }

  private boolean dropPassed(QueueStep step, QueuePartitionState state, long end) {
    PassedRecords passed = state.passed();
    while (passed.lowestOffset() < end) {
      if (!step.hasBudget()) {
        return false;
      }
      List<UnsettledRange> slice = passed.sweep(0, end);
      if (slice.isEmpty()) {
        break;
      }
      for (UnsettledRange range : slice) {
        step.countRead(0);
        if (drops(range)) {
          count(state, passed.extract(range, range.from(), Math.min(range.to(), end)).size());
        }
      }
    }
    return true;
  }

  private boolean drops(UnsettledRange range) {
    return includeLeased || range.state() != UnsettledRange.State.LEASED;
  }

  private void count(QueuePartitionState state, long records) {
    count += records;
    state.countDropped(DropReason.PURGED, records);
  }
}
