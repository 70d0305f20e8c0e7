package dev.funes.broker.queue.engine.rows;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.broker.queue.engine.machine.QueueFixture;
import dev.funes.broker.queue.engine.partition.StagedSettlements;
import dev.funes.proto.v1.DeadLetterReason;
import dev.funes.proto.v1.Settlement;
import dev.funes.transaction.QueueSlot;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Pins the bytes of the rows, which every later release must be able to read. */
final class RowFormatTest {
  private static final HexFormat HEX = HexFormat.of();

  @Test
  void theRowsOfCancelledRecordsKeepTheirLayout() {
    CancelledTotals totals = new CancelledTotals(1, 2, 3, 4, 5, 6);

    assertThat(HexFormat.of().formatHex(RowValues.of(totals)))
        .isEqualTo("01" + "%016x".repeat(6).formatted(1, 2, 3, 4, 5, 6));
    assertThat(RowValues.cancelledTotals(RowValues.of(totals))).isEqualTo(totals);
    assertThat(RowValues.marker()).containsExactly(1);
    assertThat(List.of(DropReason.values()).indexOf(DropReason.CANCELLED)).isEqualTo(22);
  }

  @Test
  void theRowsOfARestoreKeepTheirLayout() {
    var progress = new RestoreProgress(1, 2, 3);

    assertBytes(RowKeys.of(1, RowKeys.RESTORE), "00000001 6d");
    assertBytes(RowValues.of(progress), "01 0000000000000001 0000000000000002 0000000000000003");
    assertThat(RowValues.restoreProgress(RowValues.of(progress))).isEqualTo(progress);
    assertBytes(RowKeys.of(1, RowKeys.PURGE_SPARED), "00000001 71");
    assertBytes(RowValues.ofPairs(Map.of(4L, 6L)), "01 0000000000000004 0000000000000006");
    assertThat(RowValues.pairs(RowValues.ofPairs(Map.of(4L, 6L)))).isEqualTo(Map.of(4L, 6L));
  }

  @Test
  void keysHaveTheirStoredBytes() {
    assertBytes(RowKeys.of(258, RowKeys.PROGRESS), "00000102 68");
    assertBytes(RowKeys.of(1, RowKeys.RANGE, 2), "00000001 72 0000000000000002");
    assertBytes(RowKeys.of(1, RowKeys.WAITING, 2), "00000001 77 0000000000000002");
    assertBytes(RowKeys.of(1, RowKeys.DEAD, 2), "00000001 64 0000000000000002");
    assertBytes(RowKeys.due(1, 0, 2, 3), "00000001 74 0000000000000002 0000000000000003");
    assertBytes(RowKeys.soleConsumer(), "00000000 63");
  }

  @Test
  void valuesHaveTheirStoredBytesAndAreReadBack() {
    QueueProgress progress =
        new QueueProgress(1, 2, 3, 4, 5, 6, 7, 8, 9, QueueProgress.Clearing.FROM_NEXT, Map.of());
    assertBytes(
        RowValues.of(progress),
        "01 0000000000000001 0000000000000002 0000000000000003 0000000000000004 0000000000000005"
            + " 0000000000000006 0000000000000007 0000000000000008 0000000000000009 01");
    assertThat(RowValues.progress(RowValues.of(progress))).isEqualTo(progress);

    UnsettledRange range =
        new UnsettledRange(
            7, 10, UnsettledRange.State.LEASED, 2, 0, 4, 5, "é", 6, true, RecordTraits.NONE);
    assertBytes(
        RowValues.of(range),
        "01 00000003 01 00000002 0000000000000004 0000000000000005 0000000000000006 01 c3a9");
    assertThat(RowValues.range(row(10, RowValues.of(range)))).isEqualTo(range);

    WaitingRow waiting = new WaitingRow(10, 1, 2, 0, 3, true, RecordTraits.NONE);
    assertBytes(RowValues.of(waiting), "01 0000000000000001 00000002 0000000000000003 01");
    assertThat(RowValues.waiting(row(10, RowValues.of(waiting)))).isEqualTo(waiting);

    DeadLetterRow dead =
        new DeadLetterRow(
            10, DeadLetterReason.DEAD_LETTER_REASON_EXPIRED, "x", 1, 2, 4, RecordTraits.NONE);
    assertBytes(RowValues.of(dead), "01 03 00000001 0000000000000002 0000000000000004 78");
    assertThat(RowValues.dead(row(10, RowValues.of(dead)))).isEqualTo(dead);

    SubscribedHolder subscriber = new SubscribedHolder("a", 2, true);
    assertBytes(RowValues.of(subscriber), "01 0000000000000002 01 61");
    assertThat(RowValues.subscriber(RowValues.of(subscriber))).isEqualTo(subscriber);
  }

  @Test
  void rowsForPrioritiesAndBlockedKeysHaveTheirStoredBytes() {
    assertBytes(RowKeys.due(1, 255, 2, 3), "00000001 74 00ff000000000002 0000000000000003");
    assertBytes(RowKeys.of(1, RowKeys.LEVEL_SPANS), "00000001 6c");
    assertBytes(RowKeys.of(1, RowKeys.PASSED, 2), "00000001 62 0000000000000002");
    assertBytes(laneKey(Lane.Kind.KEY, -2, 3, 3), "00000001 6b fffffffffffffffe 0000000000000003");
    assertBytes(RowKeys.of(1, RowKeys.PASSED_TOTALS), "00000001 6e");
    assertThat(PassedValues.totals(HEX.parseHex("01" + "0000000000000001" + "0000000000000002")))
        .as("the short form")
        .isEqualTo(new PassedTotals(1, 2, 1, 0, 1, 0, Map.of()));

    WaitingRow waiting = new WaitingRow(10, 1, 2, 0, 3, true, new RecordTraits(255, 4));
    assertBytes(
        RowValues.of(waiting), "02 ff 00000004 0000000000000001 00000002 0000000000000003 01");
    assertThat(RowValues.waiting(row(10, RowValues.of(waiting)))).isEqualTo(waiting);

    var backlog =
        new StoredLevels(1, StoredLevels.Doubt.REMOVED, List.of(new LevelSpans.Span(255, 3, 4)));
    assertBytes(
        RowValues.of(backlog), "01 0000000000000001 02 ff 0000000000000003 0000000000000004");
    assertThat(RowValues.priorityBacklog(RowValues.of(backlog))).isEqualTo(backlog);
    assertThat(StoredLevels.Doubt.values())
        .extracting(Enum::name)
        .containsExactly("NONE", "COMPACTED", "REMOVED", "REWOUND");
  }

  @Test
  void uncountedDeliveriesFollowTheFlags() {
    WaitingRow waiting = new WaitingRow(9, 1, 8, 7, 3, true, RecordTraits.NONE);
    assertBytes(RowValues.of(waiting), "01 0000000000000001 00000008 0000000000000003 03 00000007");
    assertThat(RowValues.waiting(row(9, RowValues.of(waiting)))).isEqualTo(waiting);

    UnsettledRange range = waiting.ready().leased(5, "a", 4);
    assertBytes(
        RowValues.of(range),
        "01 00000001 01 00000009 0000000000000004 0000000000000005 0000000000000003 03 00000007 61");
    assertThat(RowValues.range(row(10, RowValues.of(range)))).isEqualTo(range);
  }

  @Test
  void constantsKeepTheirCodes() {
    assertThat(UnsettledRange.State.values())
        .containsExactly(
            UnsettledRange.State.READY, UnsettledRange.State.LEASED, UnsettledRange.State.DELAYED);
    assertThat(QueueProgress.Clearing.values())
        .containsExactly(
            QueueProgress.Clearing.NONE,
            QueueProgress.Clearing.FROM_NEXT,
            QueueProgress.Clearing.ALL_UNSETTLED);
  }

  @Test
  void keysAreHashedWithFnv1a() {
    assertThat(KeyHash.of(null)).isZero();
    assertThat(KeyHash.of(new byte[0])).isEqualTo(0xcbf29ce484222325L);
    assertThat(KeyHash.of("a".getBytes(UTF_8))).isEqualTo(0xaf63dc4c8601ec8cL);
  }

  @Test
  void anUnknownLayoutIsNotMisread() {
    assertThatThrownBy(() -> RowValues.progress(new byte[] {3}))
        .hasMessage("a row of a queue has the unknown layout 3");
  }

  private static StoredRows.Entry row(long offset, byte[] value) {
    return new StoredRows.Entry(RowKeys.of(0, RowKeys.RANGE, offset), value);
  }

  @Test
  void passedRowsHaveTheirStoredBytes() {
    UnsettledRange unread = UnsettledRange.unread(10, 3, RecordTraits.NONE);
    PassedRow blocked = new PassedRow(unread, PassedRow.NO_TAKER);
    assertBytes(PassedValues.of(blocked), "01 0000000000000000 00000000 0000000000000003 00");
    assertThat(PassedValues.row(row(10, PassedValues.of(blocked)))).isEqualTo(blocked);

    PassedRow leased = new PassedRow(unread.leased(5, "a", 4), 9);
    assertBytes(
        PassedValues.of(leased),
        "03 0000000000000009 01 00000001 01 00000001 0000000000000004 0000000000000005"
            + " 0000000000000003 00 61");
    assertThat(PassedValues.row(row(10, PassedValues.of(leased)))).isEqualTo(leased);

    PassedTotals totals = new PassedTotals(1, 2, 3, 4, 5, 6, Map.of(255, 1L));
    assertBytes(
        PassedValues.of(totals),
        "01 0000000000000001 0000000000000002 0000000000000003 0000000000000004 0000000000000005"
            + " 0000000000000006 ff 0000000000000001");
    assertThat(PassedValues.totals(PassedValues.of(totals))).isEqualTo(totals);

    assertBytes(RowKeys.passedLeases(1, "a"), "00000001 6f 61");
    assertBytes(PassedValues.ofCount(2), "01 00000002");
    assertBytes(
        laneKey(Lane.Kind.READY, 2, 3, 4),
        "00000001 69 72 0000000000000002 0000000000000003 0000000000000000 0000000000000004");
    assertThat(Stream.of(Lane.Kind.values()).map(kind -> (char) kind.code))
        .containsExactly('t', 'r', 'f', 'l', 'k', 'h');
  }

  private static byte[] laneKey(Lane.Kind kind, long id, long order, long last) {
    RowDraft draft = new RowDraft(new QueueFixture(0, settings -> settings));
    new Lane(draft, 1, kind, id).add(new Lane.Entry(order, last));
    return draft.take().puts().getFirst().key();
  }

  private static void assertBytes(byte[] actual, String hex) {
    assertThat(HEX.formatHex(actual)).isEqualTo(hex.replace(" ", ""));
  }

  @Test
  void dropCountsEndTheProgressRow() {
    QueueProgress progress =
        QueueProgress.startingAt(0)
            .withProgress(1, Map.of(DropReason.PURGED, 2L, DropReason.FILTERED, 3L));

    assertThat(HexFormat.of().formatHex(RowValues.of(progress)))
        .endsWith("000000000000000003060000000000000002");
    assertThat(RowValues.progress(RowValues.of(progress))).isEqualTo(progress);
    assertThat(DropReason.values())
        .extracting(DropReason::label)
        .startsWith(
            "filtered",
            "filter-error",
            "rejected",
            "delivery-limit",
            "expired",
            "length-limit",
            "purged",
            "skipped",
            "removed",
            "compacted",
            "dead-letter-expired",
            "dead-letter-discarded",
            "dead-letter-unroutable",
            "dead-letter-cycle");
  }

  @Test
  void transactionSlotsKeepTheirLayout() {
    var slot = new QueueSlot(5, 6, QueueSlot.Status.ABORTED, 7);
    assertThat(HexFormat.of().formatHex(RowKeys.of(1, RowKeys.SLOT, 5)))
        .isEqualTo("00000001" + "73" + "0000000000000005");
    assertThat(HexFormat.of().formatHex(RowValues.of(slot)))
        .isEqualTo("01" + "0000000000000006" + "02" + "0000000000000007");
    assertThat(RowValues.slot(row(5, RowValues.of(slot)))).isEqualTo(slot);
    assertThat(QueueSlot.Status.values())
        .extracting(Enum::name)
        .containsExactly("OPEN", "COMMITTED", "ABORTED");
    assertThat(StagedSettlements.holder(5, Settlement.Action.ACK)).isEqualTo("\2" + 5);
    assertThat(StagedSettlements.holder(5, Settlement.Action.REJECT)).isEqualTo("\3" + 5);
  }
}
