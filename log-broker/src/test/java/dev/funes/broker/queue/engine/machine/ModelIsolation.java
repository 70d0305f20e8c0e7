package dev.funes.broker.queue.engine.machine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.proto.v1.Delivery;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The invariants of the delivery limit, and of the last attempts before it. */
final class ModelIsolation {
  private static final long STALL_MILLIS = QueueFixture.LEASE_MILLIS / 3;

  private final QueueFixture test;
  private final List<ModelRecord> records;

  /** When each holder last got a record alone. */
  private final Map<String, Long> aloneSinceMillis = new HashMap<>();

  ModelIsolation(QueueFixture test, List<ModelRecord> records) {
    this.test = test;
    this.records = records;
  }

  /** Must precede the model's own bookkeeping of the response. */
  void check(String holder, List<Delivery> response) {
    int limit = test.queue.getSettings().getDeliveriesMax();
    boolean isolates = limit > 0;
    if (!holder.isEmpty() && !response.isEmpty()) {
      checkHolder(holder, response.getFirst().getAlone());
    }
    for (Delivery delivery : response) {
      assertThat(!delivery.getAlone() || (isolates && response.size() == 1)).isTrue();
      if (isolates) {
        checkCount(delivery, limit, !holder.isEmpty());
      }
      UnsettledRange range = range(delivery);
      if (isolates && range != null && range.counted() == limit && !delivery.getAlone()) {
        assertThat(range.uncounted()).as("excused before it counts in company").isEqualTo(limit);
      }
    }
  }

  private void checkHolder(String holder, boolean isAlone) {
    List<ModelRecord> held =
        records.stream()
            .filter(each -> each.holder.equals(holder) && each.isHeld(test.now) && isLeased(each))
            .toList();
    if (isAlone) {
      assertThat(held).as("held beside a record that is alone").isEmpty();
      aloneSinceMillis.put(holder, test.now);
    } else if (held.stream().anyMatch(each -> each.delivery.getAlone())) {
      assertThat(test.now - aloneSinceMillis.get(holder))
          .as("the time until a record that is alone gets company")
          .isGreaterThanOrEqualTo(STALL_MILLIS);
    }
  }

  private void checkCount(Delivery delivery, int limit, boolean mayExcuse) {
    UnsettledRange range = range(delivery);
    int uncounted = range != null ? range.uncounted() : limit;
    assertThat(uncounted).isBetween(0, limit);
    assertThat(delivery.getDeliveryCount()).isBetween(1, limit + uncounted);
    if (!mayExcuse && range != null && range.counted() > Math.max(1, limit - 2)) {
      assertThat(delivery.getAlone()).as("a last attempt without a holder is alone").isTrue();
    }
  }

  /** False after a purge or a rewind. */
  private boolean isLeased(ModelRecord model) {
    return range(model.delivery) != null;
  }

  private UnsettledRange range(Delivery delivery) {
    UnsettledRange range =
        test.machine
            .partition(delivery.getReceipt().getPartition())
            .rangeAt(delivery.getReceipt().getOffset());
    return range != null
            && range.state() == UnsettledRange.State.LEASED
            && range.leaseId() == delivery.getReceipt().getLeaseId()
        ? range
        : null;
  }
}
