package dev.funes.broker.queue.engine;

import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a {@link QueuePartitionState} after a step.
 *
 * @param readyBehind the ready records before the first unread offset
 * @param oldestOffset where the oldest ready or leased record is, if there is one
 * @param startOffset the lowest offset that is not settled
 * @param heldOffset the lowest offset that the stored state needs
 * @param purgedAhead the unread records that have been purged
 * @param problem why the log cannot be read
 */
record QueuePartitionFigures(
    int partition,
    QueueProgress progress,
    long readyBehind,
    long leased,
    long delayed,
    long oldestOffset,
    long startOffset,
    long heldOffset,
    long purgedAhead,
    @Nullable String problem,
    String forwardingProblem) {}
