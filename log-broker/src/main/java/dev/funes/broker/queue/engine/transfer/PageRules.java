package dev.funes.broker.queue.engine.transfer;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.QueueAttributes;
import dev.funes.broker.queue.engine.rows.LevelSpans;
import dev.funes.broker.queue.engine.rows.QueueProgress;
import dev.funes.broker.queue.engine.rows.RecordTraits;
import dev.funes.broker.queue.engine.rows.StoredLevels;
import dev.funes.broker.queue.engine.step.RecordRules;
import dev.funes.broker.queue.engine.window.CancelledRows;
import dev.funes.broker.queue.engine.window.UnsettledWindow;
import dev.funes.proto.v1.CancelledRecord;
import dev.funes.proto.v1.DeadLetterReason;
import dev.funes.proto.v1.QueueStateEntry;
import dev.funes.proto.v1.QueueStateEntry.State;
import dev.funes.proto.v1.QueueStateHead;
import dev.funes.proto.v1.QueueStatePage;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Checks a page, which comes from a client, so that it gives a state that the engine can run.
 *
 * @param logEnd the end offset of the partition
 */
record PageRules(RecordRules rules, long logEnd) {
  static final int ITEMS_MAX = 2_000;
  static final int BYTES_MAX = 1 << 20;
  static final int DETAIL_BYTES_MAX = 4_096;

  /** The keys of waiting rows have 48 bits for a time. */
  private static final long TIME_MAX = (1L << 48) - 1;

  /** No later increase overflows a count below these. */
  private static final long TOTAL_MAX = Long.MAX_VALUE / 2;

  private static final int DELIVERIES_MAX = Integer.MAX_VALUE / 2;

  void checkSize(QueueStatePage page) {
    range("page", page.getSerializedSize(), 0, BYTES_MAX, " bytes");
    range("page", page.getEntriesCount() + page.getCancelledCount(), 0, ITEMS_MAX, " items");
    require(page.hasHead() == (page.getNumber() == 0), "head", "be in page 0, and only there");
  }

  void check(QueueStateHead head) {
    range("next_offset", head.getNextOffset(), 0, logEnd);
    range("last_lease_id", head.getLastLeaseId(), 0, TOTAL_MAX);
    range("delivered_total", head.getDeliveredTotal(), 0, TOTAL_MAX);
    range("acked_total", head.getAckedTotal(), 0, TOTAL_MAX);
    range("dead_total", head.getDeadTotal(), 0, TOTAL_MAX);
    range("lost_total", head.getLostTotal(), 0, TOTAL_MAX);
    range("cancelled_forgotten_end", head.getCancelledForgottenEnd(), 0, logEnd);
    head.getDroppedTotalMap()
        .forEach((reason, count) -> {
          require(StateHeads.REASONS.containsKey(reason), "dropped_total", "have known reasons");
          range("dropped_total", count, 0, TOTAL_MAX);
        });
    checkLevels(head);
    range("purge.end_offset", head.getPurge().getEndOffset(), 0, logEnd);
    range("purge.remaining", head.getPurge().getRemaining(), 0, logEnd);
    checkSpans("purge.spared", head.getPurge().getSparedList(), logEnd);
  }

  private void checkLevels(QueueStateHead head) {
    int spansMax = rules.hasPriorities() ? RecordTraits.LEVELS + LevelSpans.GAPS_MAX : 0;
    range("unread_spans", head.getUnreadSpansCount(), 0, spansMax, " spans");
    range("unread_count", head.getUnreadCount(), 0, head.getNextOffset());
    range("unread_doubt", head.getUnreadDoubt(), 0, StoredLevels.Doubt.values().length - 1);
    head.getUnreadSpansList().stream()
        .collect(Collectors.groupingBy(QueueStateHead.Span::getPriorityLevel))
        .forEach((level, spans) -> {
          range("priority_level", level, 0, levelMax());
          checkSpans("unread_spans", spans, head.getNextOffset());
        });
  }

  private static void checkSpans(String field, List<QueueStateHead.Span> spans, long end) {
    long previous = 0;
    for (QueueStateHead.Span span : spans) {
      range(field + ".from", span.getFrom(), previous, end - 1);
      range(field + ".to", span.getTo(), span.getFrom() + 1, end);
      previous = span.getTo();
    }
  }

  /**
   * @param from the offset after the previous entry
   */
  void check(QueueStateEntry entry, long from, QueueProgress progress) {
    State state = entry.getState();
    require(state != State.UNRECOGNIZED, "state", "be a known one");
    require(
        entry.getDeadReason() != DeadLetterReason.UNRECOGNIZED, "dead_reason", "be a known one");
    boolean isRange =
        entry.getKeyHash() == 0
            && (state == State.READY || state == State.LEASED || state == State.BLOCKING);
    range("count", entry.getCount(), 1, isRange ? UnsettledWindow.RECORDS_MAX : 1);
    range("offset", entry.getOffset(), from, progress.next() - entry.getCount());
    range("deliveries", entry.getDeliveries(), 0, DELIVERIES_MAX);
    range("uncounted_deliveries", entry.getUncountedDeliveries(), 0, DELIVERIES_MAX);
    range("time_millis", entry.getTimeMillis(), 0, TIME_MAX);
    range("behind_offset", entry.getBehindOffset(), 0, state == State.READY ? logEnd : 0);
    range("lease_id", entry.getLeaseId(), 0, state == State.READY ? progress.leaseId() : 0);
    range("priority_level", entry.getPriorityLevel(), 0, levelMax());
    range("value_bytes", entry.getValueBytes(), 0, Integer.MAX_VALUE);
    range("first_delivery_millis", entry.getFirstDeliveryMillis(), 0, TIME_MAX);
    range("dead_detail", entry.getDeadDetailBytes().size(), 0, DETAIL_BYTES_MAX, " bytes");
    require(
        entry.getKeyHash() == 0 || QueueAttributes.tracksKeys(rules.queue()),
        "key_hash",
        "be 0 in a queue that is neither ordered nor fair");
  }

  /**
   * @param from the offset after the previous cancelled record
   * @param ahead the number of earlier ones that are unread
   */
  void check(CancelledRecord record, long from, long ahead) {
    range("cancelled.offset", record.getOffset(), from, logEnd - 1);
    range(
        "cancelled",
        record.getUnread() ? ahead + 1 : 0,
        0,
        CancelledRows.TOMBSTONES_MAX,
        " unread records");
  }

  private int levelMax() {
    return rules.settings().getFairPriorities() ? 1 : rules.settings().getPriorityMax();
  }

  private static void range(String field, long value, long min, long max) {
    range(field, value, min, max, "");
  }

  private static void range(String field, long value, long min, long max, String unit) {
    if (value < min || value > max) {
      throw invalid(
          field,
          "%s %d to %d%s, was %d".formatted(unit.isEmpty() ? "be" : "have", min, max, unit, value));
    }
  }

  private static void require(boolean holds, String field, String rule) {
    if (!holds) {
      throw invalid(field, rule);
    }
  }

  static BrokerException invalid(String field, String rule) {
    return new BrokerException(BrokerErrors.invalid(field, field + " must " + rule));
  }
}
