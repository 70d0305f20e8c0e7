package dev.funes.broker.queue.engine.partition;

import dev.funes.broker.queue.engine.rows.HolderNames;
import dev.funes.broker.queue.engine.rows.RowDraft;
import dev.funes.broker.queue.engine.rows.RowKeys;
import dev.funes.broker.queue.engine.rows.RowValues;
import dev.funes.broker.queue.engine.rows.StoredRows;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.proto.v1.DeadLetterReason;
import dev.funes.proto.v1.Settlement;
import dev.funes.transaction.QueueSlot;
import dev.funes.transaction.TransactionEnd;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settlements that wait for their transactions in one partition (ADR 132). A staged record
 * stays leased, without a deadline, to a holder that names the action and the producer. The
 * producer's {@link QueueSlot} says what becomes of it. Not thread-safe.
 */
public final class StagedSettlements {
  /** How long a closed slot rejects the delayed requests of its transaction. */
  public static final long CLOSED_MILLIS_MIN = TimeUnit.HOURS.toMillis(24);

  private static final int SWEPT_SLOTS = 16;

  private final QueuePartitionState state;
  private final RowDraft rows;

  /** The producers that may have staged records although their slot is closed. */
  private final NavigableSet<Long> closing = new TreeSet<>();

  private long sweepFrom;

  /** The window must have been loaded. */
  StagedSettlements(QueuePartitionState state, RowDraft rows) {
    this.state = state;
    this.rows = rows;
    state.window().leasedByHolder().keySet().stream()
        .filter(HolderNames::isStaged)
        .forEach(holder -> closing.add(producerOf(holder)));
  }

  public static String holder(long producerId, Settlement.Action action) {
    return (action == Settlement.Action.REJECT ? HolderNames.REJECT_PREFIX : HolderNames.ACK_PREFIX)
        + producerId;
  }

  /** Returns false if the transaction has ended. */
  public boolean open(QueueStep step, long producerId, long number) {
    QueueSlot slot = slot(producerId);
    if (slot != null && (slot.isOpen() || slot.number() >= number)) {
      return slot.isOpen() && slot.number() == number;
    }
    store(step, slot, new QueueSlot(producerId, number, QueueSlot.Status.OPEN, step.nowMillis()));
    return true;
  }

  /** Stores the decision, even if the slot was never opened. {@link #proceed} applies it. */
  public void close(QueueStep step, TransactionEnd end) {
    QueueSlot slot = slot(end.producerId());
    if (slot == null
        || slot.number() < end.number()
        || (slot.number() == end.number() && slot.isOpen())) {
      store(step, slot, QueueSlot.closed(end, step.time().millis()));
      closing.add(end.producerId());
    }
  }

  /** Settles or requeues the records of closed slots. Returns false if the budget ran out first. */
  public boolean proceed(QueueStep step) {
    while (!closing.isEmpty()) {
      QueueSlot slot = slot(closing.first());
      if (slot != null && !slot.isOpen() && !apply(step, slot)) {
        return false;
      }
      closing.removeFirst();
    }
    return true;
  }

  private boolean apply(QueueStep step, QueueSlot slot) {
    List<UnsettledRange> staged =
        state.window().withoutDeadline().stream()
            .filter(range ->
                HolderNames.isStaged(range.holder())
                    && producerOf(range.holder()) == slot.producerId())
            .toList();
    for (UnsettledRange range : staged) {
      if (!step.hasBudget()) {
        return false;
      }
      state.window().remove(range);
      decide(step, slot, range);
    }
    return Stream.of(Settlement.Action.ACK, Settlement.Action.REJECT)
        .allMatch(action ->
            state
                .endings()
                .endPassedLeases(
                    step,
                    holder(slot.producerId(), action),
                    0,
                    range -> decide(step, slot, range)));
  }

  private void decide(QueueStep step, QueueSlot slot, UnsettledRange range) {
    if (slot.status() == QueueSlot.Status.ABORTED) {
      RequeueCause.FAILED.requeue(step, state, RequeueOrder.nacked(step, state, range), 0);
    } else if (range.holder().startsWith(HolderNames.REJECT_PREFIX)) {
      state.deadLetter(step, range, DeadLetterReason.DEAD_LETTER_REASON_REJECTED, "");
    } else {
      state.countAcked(range.size());
    }
  }

  private void store(QueueStep step, @Nullable QueueSlot before, QueueSlot slot) {
    if (before == null) {
      sweep(step);
    }
    rows.put(key(slot.producerId()), RowValues.of(slot));
  }

  /** Each new slot checks some others, so the rows do not grow with the producers of the past. */
  private void sweep(QueueStep step) {
    List<StoredRows.Entry> some = rows.scan(key(sweepFrom), key(Long.MAX_VALUE), SWEPT_SLOTS);
    for (StoredRows.Entry row : some) {
      QueueSlot slot = RowValues.slot(row);
      if (!slot.isOpen()
          && !closing.contains(slot.producerId())
          && step.nowMillis() - slot.millis() > CLOSED_MILLIS_MIN) {
        rows.delete(row.key());
      }
    }
    sweepFrom = some.size() < SWEPT_SLOTS ? 0 : RowKeys.offset(some.getLast().key()) + 1;
  }

  /** Returns the slot of the transaction that has staged a range. */
  public @Nullable QueueSlot slotOf(UnsettledRange staged) {
    return slot(producerOf(staged.holder()));
  }

  private @Nullable QueueSlot slot(long producerId) {
    byte[] value = rows.get(key(producerId));
    return value == null ? null : RowValues.slot(new StoredRows.Entry(key(producerId), value));
  }

  private byte[] key(long producerId) {
    return RowKeys.of(state.partition(), RowKeys.SLOT, producerId);
  }

  private static long producerOf(String holder) {
    return Long.parseLong(holder.substring(1));
  }
}
