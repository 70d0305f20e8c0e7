package dev.funes.broker.queue.engine;

import dev.funes.broker.QueueAttributes;
import dev.funes.broker.queue.engine.machine.QueueStateMachine;
import dev.funes.broker.queue.engine.machine.TailDemand;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.cluster.PartitionId;
import dev.funes.replication.propose.EntryBatcher;
import dev.funes.replication.propose.EntryParticipant;
import dev.funes.replication.propose.EntryParticipants;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a queue takes its step inside the Raft entry that appends its records, so that one
 * commit stores the records, their leases and the waiting acks (ADR 94). Thread-safe.
 */
final class QueueParticipant implements EntryParticipant {
  /** A step with more calls would delay the appends noticeably. */
  static final int CALLS_MAX = 256;

  private final EntryBatcher batcher;
  private final QueueTurnScheduler turns;
  private final QueueInbox inbox;
  private final Function<Map<PartitionId, ByteBuffer>, @Nullable Contribution> turn;

  /** True if the next entry may be waiting for this queue. */
  private final AtomicBoolean preparing = new AtomicBoolean();

  private volatile TailDemand demand = TailDemand.NONE;

  /**
   * @param turn takes a turn that has already begun, with batches that are not committed yet
   */
  QueueParticipant(
      EntryBatcher batcher,
      QueueTurnScheduler turns,
      QueueInbox inbox,
      Function<Map<PartitionId, ByteBuffer>, @Nullable Contribution> turn) {
    this.batcher = batcher;
    this.turns = turns;
    this.inbox = inbox;
    this.turn = turn;
  }

  /** Notes whether the next step will be short, and will have a consumer for new records. */
  void stepped(QueueStateMachine machine, QueueStep step) {
    boolean isShort =
        !QueueAttributes.filtersRecords(step.rules().queue())
            && !machine.selectors().isActive()
            && !step.isUnfinished()
            && step.deliveryBytes() < EntryParticipants.ENTRY_BYTES_MAX
            && machine.queuedCalls() == 0
            && machine.waiters().calls().size() <= CALLS_MAX;
    demand = isShort ? machine.waiters().demand() : TailDemand.NONE;
  }

  /**
   * Call it when a step has been applied. Otherwise the waiting appends would start an entry before
   * the consumer has called again, and its acks would start another.
   */
  void reserveNextEntry() {
    if (awaitsRecords()) {
      turns.defer();
      preparing.set(true);
      if (!batcher.reserve(this)) {
        reservationEnded();
      }
    }
  }

  /** Call it after a turn has ended or a call has arrived. */
  void reportIfReady() {
    if (preparing.get() && hasConsumer() && turns.isIdle() && preparing.getAndSet(false)) {
      batcher.ready(this);
    }
  }

  @Override
  public boolean awaitsRecords() {
    return demand != TailDemand.NONE;
  }

  @Override
  public @Nullable Contribution join(Map<PartitionId, ByteBuffer> batches) {
    return hasConsumer() && turns.tryBegin() ? turn.apply(batches) : null;
  }

  @Override
  public void reservationEnded() {
    turns.resume();
  }

  private boolean hasConsumer() {
    return switch (demand) {
      case NONE -> false;
      case RETURNING -> inbox.hasLeaseCall();
      case WAITING -> true;
    };
  }
}
