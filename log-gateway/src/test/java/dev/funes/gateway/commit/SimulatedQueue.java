package dev.funes.gateway.commit;

import dev.funes.cluster.PartitionId;
import dev.funes.replication.command.Outcome;
import dev.funes.transaction.TransactionEnd;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The transaction slots of a queue, by the rules of ADR 132. A record is identified by its offset,
 * and is leased once. The queue engine has models of its own.
 */
final class SimulatedQueue {
  static final long ID = 7;

  private record Key(PartitionId partition, long producerId) {}

  private record Slot(long number, boolean isOpen, Set<Long> staged) {}

  final Set<Long> acknowledged = new HashSet<>();
  private final Map<Key, Slot> slots = new HashMap<>();

  Outcome stage(PartitionId partition, long producerId, long number, long offset) {
    Slot slot =
        slots.compute(
            new Key(partition, producerId),
            (_, known) ->
                known == null || (!known.isOpen && known.number < number)
                    ? new Slot(number, true, new HashSet<>())
                    : known);
    if (!slot.isOpen || slot.number != number) {
      return new Outcome.NoOpenSlot();
    }
    slot.staged.add(offset);
    return new Outcome.Done();
  }

  Outcome close(PartitionId partition, TransactionEnd end) {
    Key key = new Key(partition, end.producerId());
    Slot slot = slots.get(key);
    if (slot == null || slot.number <= end.number()) {
      if (slot != null && end.commit()) {
        acknowledged.addAll(slot.staged);
      }
      slots.put(key, new Slot(end.number(), false, Set.of()));
    }
    return new Outcome.Done();
  }

  boolean hasOpenSlot() {
    return slots.values().stream().anyMatch(Slot::isOpen);
  }
}
