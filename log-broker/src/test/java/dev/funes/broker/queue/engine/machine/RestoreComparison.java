package dev.funes.broker.queue.engine.machine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.queue.engine.call.InspectCall;
import dev.funes.broker.queue.engine.call.RedriveCall;
import dev.funes.broker.queue.engine.partition.QueuePartitionFigures;
import dev.funes.broker.queue.engine.partition.QueuePartitionState;
import dev.funes.broker.queue.engine.rows.HolderNames;
import dev.funes.broker.queue.engine.rows.QueueProgress;
import dev.funes.broker.queue.engine.rows.RowDraft;
import dev.funes.broker.queue.engine.rows.RowKeys;
import dev.funes.broker.queue.engine.rows.RowValues;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.transfer.StateExport;
import dev.funes.broker.queue.engine.transfer.StateImport;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.QueuePosition;
import dev.funes.proto.v1.QueueRecordState;
import dev.funes.proto.v1.QueueStateEntry;
import dev.funes.proto.v1.QueueStatePage;
import dev.funes.proto.v1.Receipt;
import dev.funes.proto.v1.RedrivePartsRequest;
import dev.funes.proto.v1.Settlement;
import dev.funes.replication.backup.OffsetGap;
import dev.funes.time.Moment;
import dev.funes.transaction.QueueSlot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Restores the stored state of a queue, and requires the same deliveries, dead letters, figures and
 * traces as from the original once its consumers are gone. It does not change the queue.
 *
 * @param decisions what has become of the transactions whose slots are open
 */
record RestoreComparison(QueueFixture queue, Random random, StateExport.Decisions decisions) {
  RestoreComparison(QueueFixture queue, Random random) {
    this(queue, random, (_, _) -> false);
  }

  void check() {
    QueueFixture restored = restore(queue);
    if (random.nextBoolean()) {
      restored = restore(restored);
    }
    long seed = random.nextLong();
    List<String> expected = observe(withoutConsumers(restored), seed);
    List<String> actual = observe(restored, seed);
    int first = Arrays.mismatch(actual.toArray(), expected.toArray());
    if (first >= 0) {
      assertThat(actual.stream().skip(first).limit(5).toList())
          .as("observation %d, window capacity %d, %s", first, queue.windowCapacity, queue.queue)
          .isEqualTo(expected.stream().skip(first).limit(5).toList());
    }
  }

  /** Returns the queue as a restore of it and its topic leaves it. */
  QueueFixture restore(QueueFixture source) {
    QueueFixture target = source.withoutRows();
    List<QueueStatePage> pages = new ArrayList<>();
    for (int partition = 0; partition < target.logs.size(); partition++) {
      MemoryLog log = target.logs.get(partition);
      var export = new StateExport(source.queue, partition, source, decisions);
      dropOpenTransactions(log);
      log.transactional.forEach(offset -> export.notice(offset, offset, offset + 1));
      log.transactional.clear();
      log.end += random.nextInt(4) == 0 ? 0 : OffsetGap.OFFSETS_USUAL + random.nextInt(1_000);
      export.forEachPage(page -> pages.addAll(split(page, pages)));
    }
    // A killed command leaves some pages, which its next run does not use.
    store(source.withoutRows(), target, pages.subList(0, random.nextInt(pages.size())));
    store(target, target, pages);
    target.reload();
    return target;
  }

  /** Makes small pages, so that the import has to continue at any entry. */
  private List<QueueStatePage> split(QueueStatePage whole, List<QueueStatePage> earlier) {
    long number =
        earlier.stream().filter(each -> each.getPartition() == whole.getPartition()).count();
    List<QueueStatePage> pages = new ArrayList<>();
    var page = whole.toBuilder().clearEntries().clearCancelled().setLast(false).setNumber(number);
    for (QueueStateEntry entry : whole.getEntriesList()) {
      if (random.nextInt(8) == 0) {
        pages.add(page.build());
        page.clearHead().clearEntries().setNumber(page.getNumber() + 1);
      }
      page.addEntries(entry);
    }
    pages.add(page.addAllCancelled(whole.getCancelledList()).setLast(whole.getLast()).build());
    return pages;
  }

  /** A page whose response was lost is sent again, and may arrive after later ones. */
  private void store(QueueFixture rows, QueueFixture logs, List<QueueStatePage> pages) {
    for (int i = 0; i < pages.size(); i++) {
      QueueStatePage page = pages.get(i);
      assertThat(StateImport.isComplete(rows, page.getPartition())).isFalse();
      rows.store(apply(rows, logs, page));
      assertThat(StateImport.isComplete(rows, page.getPartition())).isEqualTo(page.getLast());
      assertThat(apply(rows, logs, pages.get(random.nextInt(i + 1))).isEmpty()).isTrue();
    }
  }

  private static RowDraft.Changes apply(QueueFixture rows, QueueFixture logs, QueueStatePage page) {
    return StateImport.apply(
        rows.queue, rows, page, logs.logs.get(page.getPartition()).end, Moment.at(rows.now));
  }

  private static void dropOpenTransactions(MemoryLog log) {
    if (!log.committed) {
      log.transactional.forEach(log.records::remove);
      log.transactional.clear();
    }
  }

  /**
   * The original with its own rows, after its leases and transactions have ended. It gets the
   * offset gap too, because the back of a queue is at the end of its log.
   */
  private QueueFixture withoutConsumers(QueueFixture restored) {
    QueueFixture original = queue.withoutRows();
    original.rows.putAll(queue.rows);
    original.rows.remove(RowKeys.soleConsumer());
    original.logs.forEach(RestoreComparison::dropOpenTransactions);
    original.reload();
    for (QueuePartitionState state : original.machine.partitions()) {
      original.logs.get(state.partition()).end = restored.logs.get(state.partition()).end;
      endLeases(
          state,
          range ->
              range.state() == UnsettledRange.State.LEASED && !isCommitted(original, state, range));
    }
    return original;
  }

  /** Passed records stay passed, because the order between keys may depend on that. */
  private void endLeases(QueuePartitionState state, Predicate<UnsettledRange> ends) {
    List<UnsettledRange> passed =
        state.passed().from(0, Integer.MAX_VALUE).stream().filter(ends).toList();
    passed.forEach(range -> state.passed().extract(range, range.from(), range.to()));
    for (UnsettledRange range : state.window().from(0).stream().filter(ends).toList()) {
      state.window().remove(range);
      state.window().add(released(range));
    }
    passed.forEach(range -> state.passed().pass(released(range)));
    state.passed().repair();
  }

  /**
   * The end of a key's lease may move other records of the key into memory, which changes the order
   * between keys and how far the queue reads ahead. {@link PassedRecordsModelTest} checks such keys
   * while they stay on disk.
   */
  private void loadAllIfKeysWereLeased(QueueFixture observed) {
    boolean hadLeasedKey =
        queue.load().partitions().stream()
            .flatMap(state ->
                Stream.concat(
                    state.window().from(0).stream(),
                    state.passed().from(0, Integer.MAX_VALUE).stream()))
            .anyMatch(range -> range.key() != 0 && range.state() == UnsettledRange.State.LEASED);
    if (hadLeasedKey) {
      for (QueuePartitionState state : observed.machine.partitions()) {
        for (UnsettledRange range : state.passed().from(0, Integer.MAX_VALUE)) {
          state.window().add(state.passed().extract(range, range.from(), range.to()));
        }
      }
    }
  }

  /** Also tells the original about the decision. */
  private boolean isCommitted(
      QueueFixture original, QueuePartitionState state, UnsettledRange range) {
    QueueSlot slot = range.isStaged() ? state.staged().slotOf(range) : null;
    if (slot != null && slot.isOpen() && decisions.isCommitted(slot.producerId(), slot.number())) {
      var closed =
          new QueueSlot(
              slot.producerId(), slot.number(), QueueSlot.Status.COMMITTED, slot.millis());
      original.rows.put(
          RowKeys.of(state.partition(), RowKeys.SLOT, slot.producerId()), RowValues.of(closed));
      return true;
    }
    return slot != null && slot.status() == QueueSlot.Status.COMMITTED;
  }

  private UnsettledRange released(UnsettledRange leased) {
    int limit = queue.queue.getSettings().getDeliveriesMax();
    if (leased.holder().equals(HolderNames.TRANSFER)) {
      return leased.returned();
    }
    return limit > 0 && leased.counted() >= limit
        ? leased.released().withLastUncounted()
        : leased.released();
  }

  /** Works the queue off with failures, and notes everything that a client can see. */
  private List<String> observe(QueueFixture observed, long seed) {
    List<String> seen = new ArrayList<>();
    Random script = new Random(seed);
    // In a full window, the order of due and requeued records depends on what took its room before.
    observed.windowCapacity = Long.MAX_VALUE / 2;
    loadAllIfKeysWereLeased(observed);
    observed.run();
    describe(observed, seen);
    for (int round = 0; round < 12; round++) {
      work(observed, script, round < 8 ? 6 : 500, seen);
      observed.pass(round < 8 ? script.nextInt(900) : 4_000);
    }
    describe(observed, seen);
    observed.call(new RedriveCall(RedrivePartsRequest.getDefaultInstance()));
    observed.logs.forEach(log -> log.append(observed.now, null, "new", true));
    work(observed, script, 500, seen);
    describe(observed, seen);
    return seen;
  }

  private void work(QueueFixture observed, Random script, int recordsMax, List<String> seen) {
    for (int i = 0; i < recordsMax; i++) {
      List<Delivery> deliveries = observed.lease("", 1);
      if (deliveries.isEmpty()) {
        return;
      }
      Delivery delivery = deliveries.getFirst();
      Receipt receipt = delivery.getReceipt();
      seen.add(
          "%d/%d, delivery %d, alone %s"
              .formatted(
                  receipt.getPartition(),
                  receipt.getOffset(),
                  delivery.getDeliveryCount(),
                  delivery.getAlone()));
      int pick = recordsMax > 6 ? 2 : script.nextInt(6);
      observed.settle(
          deliveries,
          pick == 0
              ? Settlement.Action.REJECT
              : pick == 1 ? Settlement.Action.NACK : Settlement.Action.ACK,
          0);
    }
  }

  private void describe(QueueFixture observed, List<String> seen) {
    observed.deadLetters().forEach(dead -> seen.add(dead.toString()));
    for (QueuePartitionFigures each : observed.machine.figures()) {
      QueueProgress progress = each.progress();
      assertThat(progress.dropped().values())
          .as("no gap counts as records")
          .allMatch(count -> count < OffsetGap.OFFSETS_USUAL / 2);
      seen.add(
          "%d: leased %d, dead %d, totals %s, dropped %s"
              .formatted(
                  each.partition(),
                  each.leased(),
                  progress.dead(),
                  List.of(
                      progress.deliveredTotal(),
                      progress.ackedTotal(),
                      progress.deadTotal(),
                      progress.lostTotal()),
                  new TreeMap<>(progress.dropped())));
      for (long offset : queue.logs.get(each.partition()).records.keySet()) {
        var position =
            QueuePosition.newBuilder().setPartition(each.partition()).setOffset(offset).build();
        QueueRecordState state = observed.call(new InspectCall(position));
        seen.add(
            "%d/%d is %s %s, delivered %d, cancelled %s"
                .formatted(
                    each.partition(),
                    offset,
                    state.getState(),
                    state.getUntilMillis(),
                    state.getDeliveryCount(),
                    state.getCancelled()));
      }
    }
  }
}
