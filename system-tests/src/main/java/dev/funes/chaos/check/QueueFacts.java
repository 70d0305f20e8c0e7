package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.QueueOp;
import dev.funes.chaos.history.QueueOp.AckConfirmed;
import dev.funes.chaos.history.QueueOp.Action;
import dev.funes.chaos.history.QueueOp.Confirmed;
import dev.funes.chaos.history.QueueOp.Delivered;
import dev.funes.chaos.history.QueueOp.Plan;
import dev.funes.chaos.history.QueueOp.Queue;
import dev.funes.chaos.history.QueueOp.Send;
import dev.funes.chaos.history.QueueOp.Settling;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The events of the queue workload, grouped by record. */
final class QueueFacts {
  /** The events of one record, each kind in the order of time. */
  static final class Life {
    final Send send;
    final List<Delivered> deliveries = new ArrayList<>();
    final List<Settling> settlements = new ArrayList<>();
    boolean confirmed;
    long ackConfirmedNanos = Op.NEVER;

    private Life(Send send) {
      this.send = send;
    }

    long lastLease() {
      return deliveries.stream().mapToLong(Delivered::lease).max().orElse(QueueOp.UNKNOWN);
    }

    /** The record cannot be done before a consumer starts to acknowledge its last lease. */
    long earliestDoneNanos() {
      return settlements.stream()
          .filter(each -> each.action() == Action.ACK && each.lease() == lastLease())
          .mapToLong(Settling::nanos)
          .min()
          .orElse(Op.NEVER);
    }

    @Override
    public String toString() {
      return "record %d of %s".formatted(send.id(), send.queue().queueName());
    }
  }

  final Map<Long, Life> lives = new TreeMap<>();

  QueueFacts(History history) {
    history.all(Send.class).forEach(send -> lives.put(send.id(), new Life(send)));
    for (QueueOp op : history.all(QueueOp.class)) {
      switch (op) {
        case Confirmed each -> update(each.id(), life -> life.confirmed = true);
        case Delivered each -> update(each.id(), life -> life.deliveries.add(each));
        case Settling each -> update(each.id(), life -> life.settlements.add(each));
        case AckConfirmed each ->
            update(
                each.id(),
                life -> life.ackConfirmedNanos = Math.min(life.ackConfirmedNanos, each.nanos()));
        default -> {}
      }
    }
  }

  static boolean hasWorkload(History history) {
    return !history.all(Plan.class).isEmpty();
  }

  List<Life> of(Queue queue) {
    return lives.values().stream().filter(life -> life.send.queue() == queue).toList();
  }

  private void update(long id, Consumer<Life> change) {
    Life life = lives.get(id);
    if (life != null) {
      change.accept(life);
    }
  }
}
