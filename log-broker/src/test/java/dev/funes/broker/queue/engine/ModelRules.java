package dev.funes.broker.queue.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.proto.v1.Delivery;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

/** The invariants of every delivery and every step. */
record ModelRules(TestShard test, List<ModelRecord> records) {
  void checkDelivery(ModelRecord model, Delivery delivery) {
    assertThat(model.selected).as("%s matches the filter", model).isTrue();
    assertThat(model.ackConfirmed && model.rewinds == 0).as("%s was acked", model).isFalse();
    assertThat(model.isHeld(test.now)).as("%s is leased", model).isFalse();
    if (!model.maybeRedriven) {
      assertThat(test.now)
          .isGreaterThanOrEqualTo(model.notBeforeMillis)
          .isLessThan(model.expiresMillis);
    }
    if (model.delivery != null) {
      assertThat(delivery.getReceipt().getLeaseId())
          .isGreaterThan(model.delivery.getReceipt().getLeaseId());
    }
    if (!model.countUnknown && !model.maybeRedriven && model.rewinds == 0) {
      assertThat(delivery.getDeliveryCount())
          .isEqualTo(model.delivery == null ? 1 : model.delivery.getDeliveryCount() + 1);
    }
    if (test.queue.getSettings().getDeliveriesMax() > 0) {
      assertThat(delivery.getDeliveryCount())
          .isBetween(1, test.queue.getSettings().getDeliveriesMax());
    }
    if (test.queue.getSettings().getOrderedByKey() && model.key != null) {
      records.stream()
          .filter(other -> other.partition == model.partition && model.key.equals(other.key))
          .forEach(other -> checkOrder(model, other));
    }
  }

  /** A new leader loads what this one has in memory, and each record is in one place. */
  void checkRows() {
    QueueStateMachine loaded = test.load();
    for (QueuePartitionState part : test.shard.parts()) {
      QueuePartitionState copy = loaded.part(part.partition());
      assertThat(List.copyOf(copy.window().from(0))).isEqualTo(List.copyOf(part.window().from(0)));
      QueueProgress live = part.figures().head();
      QueueProgress stored = copy.figures().head();
      // The next offset is stored lazily, together with the counts of the records that it has
      // passed.
      assertThat(
              stored.next() == live.next()
                  ? stored
                  : stored.withProgress(live.next(), live.dropped()))
          .isEqualTo(live);
      assertThat(copy.figures().heldOffset()).isEqualTo(part.figures().heldOffset());
      List<Long> offsets = new ArrayList<>();
      part.window()
          .from(0)
          .forEach(run -> LongStream.range(run.from(), run.to()).forEach(offsets::add));
      assertThat(offsets).hasSize(part.window().size());
      assertThat(test.windowRoom > 0 || offsets.size() <= 16).isTrue();
      stored(part, RowKeys.WAITING).forEach(offsets::add);
      stored(part, RowKeys.DEAD).forEach(offsets::add);
      assertThat(stored(part, RowKeys.DUE).count()).isEqualTo(part.waiting().count());
      assertThat((long) Set.copyOf(offsets).size())
          .isEqualTo(offsets.size())
          .isEqualTo(part.window().size() + part.waiting().count() + part.dead().count());
      assertThat(
              part.rewind().isClearing()
                  || offsets.stream().allMatch(offset -> offset < copy.next()))
          .isTrue();
    }
  }

  LongStream stored(QueuePartitionState part, byte kind) {
    return test
        .rows
        .subMap(RowKeys.of(part.partition(), kind), RowKeys.end(part.partition(), kind))
        .keySet()
        .stream()
        .mapToLong(RowKeys::offset);
  }

  /** True if the queue may have dropped the record. */
  boolean isExcused(ModelRecord model) {
    return model.maybeDone
        || !model.selected
        || !test.logs.get(model.partition).records.containsKey(model.offset());
  }

  private void checkOrder(ModelRecord model, ModelRecord other) {
    if (other.isHeld(test.now)) {
      throw new AssertionError(other + " holds the key of " + model);
    }
    if (other.offset() < model.offset()
        && other.rewinds == 0
        && !other.wasDead
        && !isExcused(other)) {
      throw new AssertionError(other + " is unsettled and precedes " + model);
    }
  }
}
