package dev.funes.broker.queue.engine.transfer;

import static java.util.Objects.requireNonNull;

import dev.funes.broker.queue.engine.partition.QueuePartitionState;
import dev.funes.broker.queue.engine.rows.CancelledTotals;
import dev.funes.broker.queue.engine.rows.DropReason;
import dev.funes.broker.queue.engine.rows.LevelSpans;
import dev.funes.broker.queue.engine.rows.PurgedRow;
import dev.funes.broker.queue.engine.rows.PurgedTail;
import dev.funes.broker.queue.engine.rows.QueueProgress;
import dev.funes.broker.queue.engine.rows.RowDraft;
import dev.funes.broker.queue.engine.rows.RowKeys;
import dev.funes.broker.queue.engine.rows.RowValues;
import dev.funes.broker.queue.engine.rows.StoredLevels;
import dev.funes.proto.v1.QueueStateHead;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts between a partition's position and counters, and the head of its first page. */
@SuppressWarnings("EnumOrdinal") // RowFormatTest pins the order of the constants.
final class StateHeads {
  static final Map<String, DropReason> REASONS =
      Stream.of(DropReason.values())
          .collect(Collectors.toUnmodifiableMap(DropReason::label, each -> each));

  private StateHeads() {}

  /**
   * @param spared replaces the ranges of the purged tail
   * @param skipped the records that an unfinished rewind has yet to drop
   */
  static QueueStateHead of(
      QueuePartitionState state, NavigableMap<Long, Long> spared, long skipped) {
    QueueProgress progress = state.progress();
    StoredLevels levels = state.priorities().current();
    QueueStateHead.Builder head =
        QueueStateHead.newBuilder()
            .setNextOffset(progress.next())
            .setLastLeaseId(progress.leaseId())
            .setDeliveredTotal(progress.deliveredTotal())
            .setAckedTotal(progress.ackedTotal())
            .setDeadTotal(progress.deadTotal())
            .setLostTotal(progress.lostTotal())
            .setUnreadCount(levels.count())
            .setUnreadDoubt(levels.doubt().ordinal())
            .setCancelledForgottenEnd(state.cancelled().forgottenEnd());
    Map<DropReason, Long> dropped = new HashMap<>(progress.dropped());
    if (skipped > 0) {
      dropped.merge(DropReason.SKIPPED, skipped, Long::sum);
    }
    dropped.forEach((reason, count) -> head.putDroppedTotal(reason.label(), count));
    levels
        .spans()
        .forEach(span ->
            head.addUnreadSpansBuilder()
                .setPriorityLevel(span.level())
                .setFrom(span.from())
                .setTo(span.to()));
    PurgedTail tail = state.purged().tail();
    if (!tail.equals(PurgedTail.NONE)) {
      var purge =
          head.getPurgeBuilder()
              .setEndOffset(tail.to())
              .setRemaining(tail.remaining())
              .putAllOpenTransactions(tail.open());
      spared.forEach((from, to) -> purge.addSparedBuilder().setFrom(from).setTo(to));
    }
    return head.build();
  }

  /** Writes the rows of a partition that has no entries yet. */
  static void store(QueueStateHead head, int partition, RowDraft rows) {
    var progress =
        new QueueProgress(
            head.getNextOffset(),
            head.getLastLeaseId(),
            0,
            0,
            0,
            head.getDeliveredTotal(),
            head.getAckedTotal(),
            head.getDeadTotal(),
            head.getLostTotal(),
            QueueProgress.Clearing.NONE,
            head.getDroppedTotalMap().entrySet().stream()
                .collect(
                    Collectors.toMap(
                        each -> requireNonNull(REASONS.get(each.getKey())), Map.Entry::getValue)));
    rows.put(RowKeys.of(partition, RowKeys.PROGRESS), RowValues.of(progress));
    if (head.getUnreadSpansCount() > 0) {
      var levels =
          new StoredLevels(
              head.getUnreadCount(),
              StoredLevels.Doubt.values()[head.getUnreadDoubt()],
              head.getUnreadSpansList().stream()
                  .map(span ->
                      new LevelSpans.Span(span.getPriorityLevel(), span.getFrom(), span.getTo()))
                  .toList());
      rows.put(RowKeys.of(partition, RowKeys.LEVEL_SPANS), RowValues.of(levels));
    }
    if (head.getCancelledForgottenEnd() > 0) {
      var totals = new CancelledTotals(0, 0, 0, 0, 0, head.getCancelledForgottenEnd());
      rows.put(RowKeys.of(partition, RowKeys.CANCELLED_TOTALS), RowValues.of(totals));
    }
    if (head.hasPurge()) {
      QueueStateHead.Purge purge = head.getPurge();
      NavigableMap<Long, Long> spared = new TreeMap<>();
      purge.getSparedList().forEach(span -> spared.put(span.getFrom(), span.getTo()));
      PurgedRow row = new PurgedRow(rows, partition);
      var _ =
          row.replace(
              new PurgedTail(
                  purge.getEndOffset(),
                  purge.getRemaining(),
                  Map.copyOf(purge.getOpenTransactionsMap()),
                  spared));
      row.store();
    }
  }
}
