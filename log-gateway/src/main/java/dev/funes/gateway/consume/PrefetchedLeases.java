package dev.funes.gateway.consume;

import dev.funes.concurrent.Futures;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.gateway.declare.QueueHandle;
import dev.funes.proto.v1.Receipt;
import dev.funes.proto.v1.Settlement;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/**
 * Extends the leases of a consumer whose listener has no timeout of its own. While it settles
 * earlier messages, the later ones are waiting in its prefetch, and must not be delivered to
 * others. Thread-safe.
 */
final class PrefetchedLeases {
  private final QueueHandle queue;

  /** When each lease began or was last extended, in the order of delivery. */
  private final SequencedMap<Receipt, Long> sinceNanos = new LinkedHashMap<>();

  PrefetchedLeases(QueueHandle queue) {
    this.queue = queue;
  }

  synchronized void delivered(Receipt receipt) {
    sinceNanos.put(receipt, System.nanoTime());
  }

  synchronized void settled(Receipt receipt) {
    boolean wasFirst = !sinceNanos.isEmpty() && sinceNanos.firstEntry().getKey().equals(receipt);
    sinceNanos.remove(receipt);
    if (!wasFirst || sinceNanos.isEmpty()) {
      return;
    }
    long now = System.nanoTime();
    long leaseMillis = queue.consumerTimeoutMillis(DeclaredQueue.LEASE_MILLIS);
    if (TimeUnit.NANOSECONDS.toMillis(now - sinceNanos.firstEntry().getValue())
        > leaseMillis / 10) {
      sinceNanos.replaceAll((_, _) -> now);
      var extension =
          Settlement.newBuilder().setAction(Settlement.Action.EXTEND).setMillis(leaseMillis);
      // After a failure, a later settlement extends them.
      var _ =
          Futures.call(() ->
              queue.settle(
                  sinceNanos.keySet().stream()
                      .map(each -> extension.setReceipt(each).build())
                      .toList()));
    }
  }
}
