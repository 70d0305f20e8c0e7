package dev.funes.kafka.share;

import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.Receipt;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.Settlement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/**
 * The records of one queue that a share session holds. Kafka acknowledges offsets, and this class
 * finds their receipts. Thread-safe.
 */
final class AcquisitionLocks {
  /** The deadline is by this node's clock, and no later than that of the lease. */
  private record Lock(Receipt receipt, long deadlineMillis) {}

  private final Map<Integer, NavigableMap<Long, Lock>> partitions = new HashMap<>();

  synchronized void add(List<Delivery> deliveries, long deadlineMillis) {
    for (Delivery delivery : deliveries) {
      Receipt receipt = delivery.getReceipt();
      partitions
          .computeIfAbsent(receipt.getPartition(), _ -> new TreeMap<>())
          .put(receipt.getOffset(), new Lock(receipt, deadlineMillis));
    }
  }

  /** Forgets the locks that have expired, and returns the number of the others. */
  synchronized int expire(long nowMillis) {
    partitions
        .values()
        .forEach(locks -> locks.values().removeIf(lock -> lock.deadlineMillis <= nowMillis));
    partitions.values().removeIf(Map::isEmpty);
    return partitions.values().stream().mapToInt(Map::size).sum();
  }

  /**
   * Translates valid batches. Throws INVALID_RECORD_STATE if one names a record that is not held,
   * so that none of them takes effect. A gap may name any offset.
   */
  synchronized List<Settlement> settlements(
      int partition, List<ShareAcknowledgement> batches, long nowMillis) {
    of(partition).values().removeIf(lock -> lock.deadlineMillis <= nowMillis);
    List<Settlement> settlements = new ArrayList<>();
    for (ShareAcknowledgement batch : batches) {
      SortedMap<Long, Lock> held = of(partition).subMap(batch.first(), true, batch.last(), true);
      if (batch.types().size() > 1 || batch.typeOf(batch.first()) != ShareAcknowledgement.GAP) {
        requireHeld(batch, held);
      }
      held.forEach(
          (offset, lock) -> settlements.add(settlement(lock.receipt, batch.typeOf(offset))));
    }
    return settlements;
  }

  /** Returns the settlements that release all records of a partition. */
  synchronized List<Settlement> releases(int partition) {
    return of(partition).values().stream()
        .map(lock -> settlement(lock.receipt, ShareAcknowledgement.RELEASE))
        .toList();
  }

  /** Records a result. The lock stays after an unknown one, so that the client can retry. */
  synchronized void settled(
      Settlement settlement, SettleResponse.Result result, long renewedUntil) {
    Receipt receipt = settlement.getReceipt();
    NavigableMap<Long, Lock> locks = of(receipt.getPartition());
    Lock lock = locks.get(receipt.getOffset());
    if (lock == null || !lock.receipt.equals(receipt) || result == SettleResponse.Result.UNKNOWN) {
      return;
    }
    if (result == SettleResponse.Result.SETTLED
        && settlement.getAction() == Settlement.Action.EXTEND) {
      locks.put(receipt.getOffset(), new Lock(receipt, renewedUntil));
    } else {
      locks.remove(receipt.getOffset());
    }
  }

  /** The loop ends within the held offsets or the listed types, however wide the range is. */
  private static void requireHeld(ShareAcknowledgement batch, Map<Long, Lock> held) {
    for (long offset = batch.first(); offset - batch.last() <= 0; offset++) {
      if (batch.typeOf(offset) != ShareAcknowledgement.GAP && !held.containsKey(offset)) {
        throw Errors.INVALID_RECORD_STATE.exception(
            "this share session has no lock on offset " + offset + "; it may have expired");
      }
    }
  }

  private NavigableMap<Long, Lock> of(int partition) {
    return partitions.getOrDefault(partition, new TreeMap<>());
  }

  private static Settlement settlement(Receipt receipt, byte type) {
    return Settlement.newBuilder()
        .setReceipt(receipt)
        .setAction(
            switch (type) {
              case ShareAcknowledgement.RELEASE -> Settlement.Action.NACK;
              case ShareAcknowledgement.REJECT -> Settlement.Action.REJECT;
              case ShareAcknowledgement.RENEW -> Settlement.Action.EXTEND;
              default -> Settlement.Action.ACK;
            })
        .build();
  }
}
