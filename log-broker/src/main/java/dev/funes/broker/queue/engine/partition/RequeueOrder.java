package dev.funes.broker.queue.engine.partition;

import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.broker.queue.engine.step.RecordRules;

/**
 * Decides where a record goes whose delivery has failed. It returns to the front, unless that would
 * let it block others: in a quorum queue without a delivery limit, and in a queue that is ordered
 * by key. It then goes {@linkplain UnsettledRange#behind behind} other records.
 */
public final class RequeueOrder {
  /** How many unread records may overtake a key that has failed. */
  public static final int OVERTAKING_RECORDS_MAX = 1_000;

  private RequeueOrder() {}

  /** Places the records of a nack. */
  public static UnsettledRange nacked(
      QueueStep step, QueuePartitionState state, UnsettledRange leased) {
    RecordRules rules = step.rules();
    if (rules.isQuorum() && rules.settings().getDeliveriesMax() < 0) {
      return leased.released().behind(state.log().end(), state.newLeaseId());
    }
    return yieldsKey(step, leased)
        ? leased.released().behind(overtakingEnd(state), state.newLeaseId())
        : leased.released();
  }

  /** Places the records of a lease that has ended without a settlement. */
  public static UnsettledRange expired(
      QueueStep step, QueuePartitionState state, UnsettledRange leased) {
    return yieldsKey(step, leased)
        ? leased.expired().behind(overtakingEnd(state), leased.leaseId())
        : leased.expired();
  }

  /**
   * In a fair queue, puts the next record of a key that has had its turn behind all records that
   * have been read, and the first unread one.
   */
  static void endTurn(QueueStep step, QueuePartitionState state, long key) {
    UnsettledRange next = state.passed().bringFirstOf(step, key);
    if (next != null && next.state() == UnsettledRange.State.READY && !next.isBehind()) {
      long unread =
          step.rules().hasPriorities()
              ? state.priorities().spans().first(next.traits().level())
              : state.next();
      long place = Math.min(state.log().end() - 1, unread) + 1;
      state.window().remove(next);
      state
          .window()
          .add(next.behind(place, next.leaseId() > 0 ? next.leaseId() : state.newLeaseId()));
    }
  }

  private static boolean yieldsKey(QueueStep step, UnsettledRange range) {
    return range.key() != 0
        && step.rules().settings().getOrderedByKey()
        && !step.rules().queue().getInternal();
  }

  private static long overtakingEnd(QueuePartitionState state) {
    return Math.min(state.log().end(), state.next() + OVERTAKING_RECORDS_MAX);
  }
}
