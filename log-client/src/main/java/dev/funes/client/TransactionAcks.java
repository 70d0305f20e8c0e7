package dev.funes.client;

import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.Settlement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The queue records that a transaction acknowledges. It keeps only their leases. Not thread-safe.
 */
final class TransactionAcks {
  private static final int REQUEST_ACKS_MAX = 10_000;

  private record Ack(HeldLeases consumer, HeldLeases.Lease lease) {}

  private final Map<String, List<Ack>> byQueue = new LinkedHashMap<>();

  void add(QueueRecord record) {
    String queue = record.leases().enlist(record.lease());
    byQueue
        .computeIfAbsent(queue, unused -> new ArrayList<>())
        .add(new Ack(record.leases(), record.lease()));
  }

  boolean isEmpty() {
    return byQueue.isEmpty();
  }

  /** Throws FunesException unless every acknowledgement is staged. */
  void stage(TransactionSession session) {
    byQueue.forEach((queue, acks) -> {
      for (int from = 0; from < acks.size(); from += REQUEST_ACKS_MAX) {
        stage(session, queue, acks.subList(from, Math.min(acks.size(), from + REQUEST_ACKS_MAX)));
      }
    });
  }

  private static void stage(TransactionSession session, String queue, List<Ack> acks) {
    List<SettleResponse.Result> results =
        session
            .stage(
                queue,
                acks.stream()
                    .map(ack -> ack.lease.settlement(Settlement.Action.ACK).build())
                    .toList())
            .getResultsList();
    int lost = results.indexOf(SettleResponse.Result.LEASE_LOST);
    if (lost >= 0) {
      HeldLeases.Lease lease = acks.get(lost).lease;
      lease.lost = true;
      throw new FunesException(
          ErrorCode.NOT_OWNER,
          "the lease on offset %d of partition %d of queue %s has ended"
              .formatted(lease.receipt.getOffset(), lease.receipt.getPartition(), queue));
    }
    if (!results.stream().allMatch(SettleResponse.Result.SETTLED::equals)) {
      throw new FunesException(
          ErrorCode.UNAVAILABLE, "a leader of queue " + queue + " did not respond");
    }
  }

  /** Unless they are all staged, it asks the queues to deliver the records again. */
  void end(boolean staged) {
    byQueue
        .values()
        .forEach(acks -> acks.forEach(ack -> ack.consumer.discharge(ack.lease, staged)));
    byQueue.clear();
  }
}
