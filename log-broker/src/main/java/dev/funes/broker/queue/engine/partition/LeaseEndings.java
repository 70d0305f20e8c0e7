package dev.funes.broker.queue.engine.partition;

import dev.funes.broker.queue.engine.rows.HolderNames;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.broker.queue.engine.window.PassedRecords;
import dev.funes.broker.queue.engine.window.UnsettledWindow;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Ends the leases and delays of a partition that no settlement ends, whether they are in the window
 * or have been passed. Not thread-safe.
 */
public final class LeaseEndings {
  private final QueuePartitionState state;
  private final UnsettledWindow window;
  private final PassedRecords passed;

  LeaseEndings(QueuePartitionState state) {
    this.state = state;
    this.window = state.window();
    this.passed = state.passed();
  }

  /**
   * Ends a holder's leases with ids greater than the given one.
   *
   * @param ending gives the state in which the records are put back
   * @return false if the budget ran out first
   */
  public boolean release(
      QueueStep step,
      String holder,
      long afterLeaseId,
      RequeueCause cause,
      UnaryOperator<UnsettledRange> ending) {
    if (afterLeaseId >= state.lastLeaseId() || !window.leasedByHolder().containsKey(holder)) {
      return true;
    }
    List<UnsettledRange> held =
        window.from(0).stream()
            .filter(range ->
                range.state() == UnsettledRange.State.LEASED
                    && range.leaseId() > afterLeaseId
                    && range.holder().equals(holder))
            .toList();
    for (UnsettledRange range : held) {
      for (long from = range.from(); from < range.to(); from += QueueStep.SLICE_RECORDS) {
        if (!step.hasBudget()) {
          return false;
        }
        cause.requeue(
            step,
            state,
            ending.apply(
                window.extractFirst(range.slice(from, range.to()), QueueStep.SLICE_RECORDS)),
            0);
      }
    }
    return endPassedLeases(
        step, holder, afterLeaseId, range -> cause.requeue(step, state, ending.apply(range), 0));
  }

  /**
   * Removes a holder's passed leases with ids greater than the given one, and gives them to the
   * action. Returns false if some remain.
   */
  boolean endPassedLeases(
      QueueStep step, String holder, long afterLeaseId, Consumer<UnsettledRange> action) {
    for (UnsettledRange range = passed.firstLease(holder, afterLeaseId);
        range != null;
        range = passed.firstLease(holder, afterLeaseId)) {
      if (window.mustShrink(step) || !step.hasBudget()) {
        return false;
      }
      action.accept(takePassed(step, range));
    }
    return true;
  }

  /** Removes the first records of a passed range, which are about to enter the window. */
  private UnsettledRange takePassed(QueueStep step, UnsettledRange range) {
    UnsettledRange taken = passed.extractFirst(range, window.sliceRecords(step));
    step.countWindowRecords(taken.size());
    return taken;
  }

  /** Ends the leases and delays whose time has come. */
  public void advanceTime(QueueStep step) {
    if (state.repair().isMovingLeases()) {
      return;
    }
    UnsettledRange range = window.firstTimed();
    for (;
        range != null && range.millis() <= step.nowMillis() && step.hasBudget();
        range = window.firstTimed()) {
      timeEnded(step, window.extractFirst(range, QueueStep.SLICE_RECORDS));
    }
    while (passed.firstTimedMillis() <= step.nowMillis()
        && !window.mustShrink(step)
        && step.hasBudget()) {
      timeEnded(step, takePassed(step, passed.firstTimed()));
    }
    state.waiting().advance(step);
  }

  private void timeEnded(QueueStep step, UnsettledRange ended) {
    if (ended.state() != UnsettledRange.State.LEASED) {
      window.add(ended.released());
    } else if (ended.holder().equals(HolderNames.TRANSFER)) {
      window.add(ended.returned());
    } else {
      RequeueCause.FAILED.requeue(step, state, RequeueOrder.expired(step, state, ended), 0);
    }
  }
}
