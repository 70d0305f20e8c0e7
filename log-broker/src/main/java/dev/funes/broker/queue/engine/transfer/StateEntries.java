package dev.funes.broker.queue.engine.transfer;

import dev.funes.broker.queue.engine.rows.DeadLetterRow;
import dev.funes.broker.queue.engine.rows.RecordTraits;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.rows.WaitingRow;
import dev.funes.proto.v1.QueueStateEntry;
import dev.funes.proto.v1.QueueStateEntry.State;

/** Converts between the engine's records and the entries of a page. */
final class StateEntries {
  private StateEntries() {}

  /** A lease loses its holder and its deadline. */
  static QueueStateEntry.Builder of(UnsettledRange range) {
    QueueStateEntry.Builder entry =
        entry(range.from(), range.deliveries(), range.key(), range.traits())
            .setCount(range.size())
            .setUncountedDeliveries(range.uncounted())
            .setRedriven(range.redriven());
    return switch (range.state()) {
      case READY ->
          entry.setState(State.READY).setBehindOffset(range.millis()).setLeaseId(range.leaseId());
      case LEASED -> entry.setState(State.LEASED);
      case DELAYED -> entry.setState(State.BLOCKING).setTimeMillis(range.millis());
    };
  }

  static QueueStateEntry of(WaitingRow row) {
    return of(row.ready()).setState(State.WAITING).setTimeMillis(row.dueMillis()).build();
  }

  static QueueStateEntry of(DeadLetterRow row) {
    return entry(row.offset(), row.deliveries(), row.key(), row.traits())
        .setState(State.DEAD)
        .setTimeMillis(row.millis())
        .setDeadReason(row.reason())
        .setDeadDetail(row.detail())
        .build();
  }

  static long end(QueueStateEntry entry) {
    return entry.getOffset() + entry.getCount();
  }

  /** Returns the records as a ready range. */
  static UnsettledRange ready(QueueStateEntry entry) {
    return new UnsettledRange(
        entry.getOffset(),
        end(entry),
        UnsettledRange.State.READY,
        entry.getDeliveries(),
        entry.getUncountedDeliveries(),
        entry.getBehindOffset(),
        entry.getLeaseId(),
        "",
        entry.getKeyHash(),
        entry.getRedriven(),
        traits(entry));
  }

  static WaitingRow waiting(QueueStateEntry entry) {
    return new WaitingRow(
        entry.getOffset(),
        entry.getTimeMillis(),
        entry.getDeliveries(),
        entry.getUncountedDeliveries(),
        entry.getKeyHash(),
        entry.getRedriven(),
        traits(entry));
  }

  static DeadLetterRow dead(QueueStateEntry entry) {
    return new DeadLetterRow(
        entry.getOffset(),
        entry.getDeadReason(),
        entry.getDeadDetail(),
        entry.getDeliveries(),
        entry.getTimeMillis(),
        entry.getKeyHash(),
        traits(entry));
  }

  private static QueueStateEntry.Builder entry(
      long offset, int deliveries, long key, RecordTraits traits) {
    return QueueStateEntry.newBuilder()
        .setOffset(offset)
        .setCount(1)
        .setDeliveries(deliveries)
        .setKeyHash(key)
        .setPriorityLevel(traits.level())
        .setValueBytes(traits.valueBytes())
        .setFirstDeliveryMillis(traits.firstDeliveryMillis());
  }

  private static RecordTraits traits(QueueStateEntry entry) {
    return new RecordTraits(
        entry.getPriorityLevel(), entry.getValueBytes(), entry.getFirstDeliveryMillis());
  }
}
