package dev.funes.broker.queue.engine.partition;

import dev.funes.broker.queue.engine.log.OffsetGaps;
import dev.funes.broker.queue.engine.rows.QueueProgress;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.window.PassedCounts;
import dev.funes.broker.queue.engine.window.UnsettledWindow;
import dev.funes.broker.queue.engine.window.WaitingRows;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a {@link QueuePartitionState} after a step.
 *
 * @param readyBehind the ready records before the next offset that have been read
 * @param scanned the unread records before the next offset
 * @param unreadDelayed the unread records that a length limit has found not to be due
 * @param readyBytes 0 unless the queue has a limit in bytes
 * @param oldestOffset where the oldest ready or leased record is, if there is one
 * @param startOffset the lowest offset that is not settled
 * @param heldOffset the lowest offset that the stored state needs
 * @param purgedAhead the unread records that have been purged or cancelled
 * @param problem why the log cannot be read
 */
public record QueuePartitionFigures(
    int partition,
    QueueProgress progress,
    long readyBehind,
    long scanned,
    long unreadDelayed,
    long readyBytes,
    long firstUnread,
    long leased,
    long delayed,
    long oldestOffset,
    long startOffset,
    long heldOffset,
    long purgedAhead,
    OffsetGaps offsetGaps,
    @Nullable String problem,
    String forwardingProblem) {
  static QueuePartitionFigures of(
      QueuePartitionState state, QueueProgress progress, long storedFirstUnread) {
    UnsettledWindow window = state.window();
    WaitingRows waiting = state.waiting();
    int undelayed = window.ready() + window.leased();
    UnsettledRange first = window.first(_ -> true);
    UnsettledRange oldest =
        undelayed == 0
            ? null
            : window.first(range -> range.state() != UnsettledRange.State.DELAYED);
    PassedCounts passed = state.passed().counts();
    long outside = Math.min(state.firstUnread(), state.passed().lowestOffset());
    long undelayedOutside = passed.ready() + passed.leased() > 0 ? outside : state.firstUnread();
    long unsettled =
        Math.min(Math.min(outside, waiting.lowestOffset()), first == null ? outside : first.from());
    return new QueuePartitionFigures(
        state.partition(),
        progress,
        state.readyBehind() - state.priorities().count(),
        state.priorities().count(),
        state.cursor().unreadDelayed(),
        state.cursor().readyBytes(),
        state.firstUnread(),
        window.leased() + passed.leased(),
        window.size() - undelayed + waiting.count() - waiting.due() + passed.delayed(),
        oldest == null ? undelayedOutside : Math.min(undelayedOutside, oldest.from()),
        unsettled,
        Math.min(Math.min(unsettled, state.dead().lowestOffset()), storedFirstUnread),
        state.purged().tail().remaining() + state.cancelled().ahead(),
        state.log().offsetGaps(),
        state.cursor().problem(),
        state.dead().forwardingProblem());
  }
}
