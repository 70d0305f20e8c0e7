package dev.funes.broker.queue.engine;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.proto.v1.PurgeQueueResponse;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Drops the ready and delayed records that exist when it starts, and optionally the leased ones.
 * The records of an open transaction do not exist yet, so they stay.
 */
final class PurgeCall extends QueueCall<PurgeQueueResponse> {
  /** Limits the size of the rows of one step. */
  static final int OPEN_TRANSACTIONS_MAX = 4_096;

  private final Map<QueuePartitionState, TailScan> scans = new LinkedHashMap<>();

  /** For each partition, the offset below which records are dropped. */
  private final Map<Integer, Long> ends = new HashMap<>();

  private final boolean includeLeased;
  private long count;

  PurgeCall(boolean includeLeased) {
    super(Phase.SLICED);
    this.includeLeased = includeLeased;
  }

  @Override
  boolean run(QueueStateMachine shard, QueueStep step) {
    if (ends.isEmpty()) {
      try {
        if (!scanTails(shard, step)) {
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
      scans.forEach((part, scan) -> skipUnread(step, part, scan));
      resume(step);
    }
    for (QueuePartitionState part : shard.parts()) {
      if (!dropRows(step, part, ends.getOrDefault(part.partition(), 0L))) {
        return false;
      }
    }
    step.answer(this, PurgeQueueResponse.newBuilder().setCount(count).build());
    return true;
  }

  /** Pauses the partitions, so that they deliver no record that a scan has counted. */
  private boolean scanTails(QueueStateMachine shard, QueueStep step) {
    if (scans.isEmpty()) {
      for (QueuePartitionState part : shard.parts()) {
        scans.put(part, new TailScan(step, part));
        part.front().pause(true);
      }
    }
    return scans.values().stream().allMatch(scan -> scan.proceed(step));
  }

  private void resume(QueueStep step) {
    scans.keySet().forEach(part -> part.front().pause(false));
    step.wakeIn(0);
  }

  private boolean giveUp(QueueStep step, BrokerError error) {
    resume(step);
    fail(error, false);
    return true;
  }

  private void skipUnread(QueueStep step, QueuePartitionState part, TailScan scan) {
    PurgedTail tail = scan.result();
    long purgedEarlier = part.purged().replace(tail);
    count(part, Math.max(0, part.skipTo(scan.from()) + tail.remaining() - purgedEarlier));
    part.front().reset();
    step.storeHeads();
    ends.put(part.partition(), part.next());
  }

  /** Waiting records come first, because between two steps they can move into the window. */
  private boolean dropRows(QueueStep step, QueuePartitionState part, long end) {
    while (part.waiting().lowestOffset() < end) {
      if (!step.hasBudget()) {
        return false;
      }
      List<WaitingRow> slice = part.waiting().scan(0, end, QueueStep.SLICE_RECORDS);
      slice.forEach(part.waiting()::remove);
      count(part, slice.size());
    }
    for (UnsettledRange run : List.copyOf(part.window().from(0))) {
      if ((includeLeased || run.state() != UnsettledRange.State.LEASED) && run.from() < end) {
        if (!step.hasBudget()) {
          return false;
        }
        count(part, part.window().cut(run, run.from(), Math.min(run.to(), end)).size());
      }
    }
    return true;
  }

  private void count(QueuePartitionState part, long records) {
    count += records;
    part.countDropped(DropReason.PURGED, records);
  }
}
