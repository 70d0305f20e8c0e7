package dev.funes.broker.queue.engine.call;

import dev.funes.broker.queue.engine.machine.QueueCall;
import dev.funes.broker.queue.engine.machine.QueueStateMachine;
import dev.funes.broker.queue.engine.partition.QueuePartitionState;
import dev.funes.broker.queue.engine.rows.DeadLetterRow;
import dev.funes.broker.queue.engine.rows.DropReason;
import dev.funes.broker.queue.engine.rows.WaitingRow;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.proto.v1.QueuePosition;
import dev.funes.proto.v1.RedrivePartsRequest;
import dev.funes.proto.v1.RedriveResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Makes dead letters ready again, or discards them. */
public final class RedriveCall extends QueueCall<RedriveResponse> {
  private static final long RUN_MILLIS_MAX = 5_000;

  private final RedrivePartsRequest request;

  /** For each partition, where to continue. A record that dies again is not redriven twice. */
  private final Map<Integer, Long> cursors = new HashMap<>();

  private long deadlineMillis = -1;
  private int positionsDone;
  private long count;

  public RedriveCall(RedrivePartsRequest request) {
    super(Phase.SLICED);
    this.request = request;
  }

  @Override
  public boolean run(QueueStateMachine machine, QueueStep step) {
    if (deadlineMillis < 0) {
      deadlineMillis = step.elapsedMillis() + RUN_MILLIS_MAX;
    }
    boolean all = request.getPositionsCount() == 0;
    boolean done =
        all
            ? machine.partitions(request.getPartitionsList()).stream()
                .allMatch(state -> redriveAll(step, state))
            : redriveListed(machine, step);
    if (!done && (!all || step.elapsedMillis() < deadlineMillis)) {
      return false;
    }
    machine.respond(this, RedriveResponse.newBuilder().setCount(count).setMore(!done).build());
    return true;
  }

  private boolean redriveListed(QueueStateMachine machine, QueueStep step) {
    while (positionsDone < request.getPositionsCount()) {
      if (!step.hasBudget()) {
        return false;
      }
      QueuePosition position = request.getPositions(positionsDone++);
      QueuePartitionState state = machine.partition(position.getPartition());
      DeadLetterRow dead = state == null ? null : state.dead().get(position.getOffset());
      if (state != null && dead != null) {
        redrive(step, state, dead);
      }
    }
    return true;
  }

  private boolean redriveAll(QueueStep step, QueuePartitionState state) {
    long from = cursors.getOrDefault(state.partition(), 0L);
    while (from != Long.MAX_VALUE && step.hasBudget()) {
      List<DeadLetterRow> slice = state.dead().scan(from, Long.MAX_VALUE, QueueStep.SLICE_RECORDS);
      slice.forEach(dead -> redrive(step, state, dead));
      from = slice.isEmpty() ? Long.MAX_VALUE : slice.getLast().offset() + 1;
    }
    cursors.put(state.partition(), from);
    return from == Long.MAX_VALUE;
  }

  private void redrive(QueueStep step, QueuePartitionState state, DeadLetterRow dead) {
    state.dead().remove(dead);
    if (request.getDiscard()) {
      DropReason.of(request.getDiscardReason()).ifPresent(reason -> state.countDropped(reason, 1));
    } else {
      state.waiting().add(new WaitingRow(dead.offset(), 0, 0, 0, dead.key(), true, dead.traits()));
      step.wakeIn(0);
    }
    count++;
  }
}
