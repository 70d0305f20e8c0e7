package dev.funes.client;

import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.Receipt;
import dev.funes.proto.v1.Settlement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The records that a queue consumer holds, from their arrival until their settlement has a result.
 * Thread-safe. It does no I/O, and completes no future while it holds its lock.
 *
 * <p>A record that is not polled within half of its lease is given back, so that a slow consumer
 * neither hoards records nor uses up their deliveries.
 */
final class HeldLeases {
  /**
   * The state of one delivery. The lock of {@link HeldLeases} guards the fields that are not
   * volatile.
   */
  static final class Lease {
    final Receipt receipt;
    volatile boolean lost;
    private long endNanos;
    // When to give the record back if it is not polled yet.
    private long staleNanos;
    private long extendNanos;
    private boolean extending;
    private boolean polled;
    private boolean settled;
    // Part of an open transaction. It does not count against the prefetch.
    private boolean enlisted;

    private Lease(Receipt receipt) {
      this.receipt = receipt;
    }

    Settlement.Builder settlement(Settlement.Action action) {
      return Settlement.newBuilder().setReceipt(receipt).setAction(action);
    }
  }

  private static final long EXTEND_MILLIS_MIN = 30;

  private final QueueOptions options;
  private final LongSupplier nanoClock;
  private final Function<Settlement, CompletableFuture<SettleOutcome>> settler;
  private final Runnable onCapacity;
  private final Set<Lease> held = new LinkedHashSet<>();
  private final Deque<QueueRecord> unpolled = new ArrayDeque<>();
  private final Map<Lease, CompletableFuture<?>> unconfirmed = new HashMap<>();
  private String queueName = "";
  private String topic = "";
  private long leaseMillis;
  private final Set<Lease> enlisted = new HashSet<>();
  // Set when records were given back unpolled. No more are requested before the next poll.
  private boolean stalled;
  private boolean allConfirmed = true;
  private boolean woken;
  private boolean closed;
  private @Nullable FunesException failure;
  private boolean failureIsFinal;

  /**
   * @param settler sends a settlement without blocking
   * @param onCapacity called when {@link #capacity} may have grown; must not block
   */
  HeldLeases(
      QueueOptions options,
      LongSupplier nanoClock,
      Function<Settlement, CompletableFuture<SettleOutcome>> settler,
      Runnable onCapacity) {
    this.options = options;
    this.nanoClock = nanoClock;
    this.settler = settler;
    this.onCapacity = onCapacity;
  }

  synchronized void opened(Queue queue) {
    Duration chosen = options.lease();
    queueName = queue.getName();
    topic = queue.getTopic();
    leaseMillis = chosen == null ? queue.getSettings().getLeaseMillis() : chosen.toMillis();
    if (!failureIsFinal) {
      failure = null;
    }
  }

  synchronized long leaseMillis() {
    return leaseMillis;
  }

  /** Returns how many more records the consumer can take. */
  synchronized int capacity() {
    return stalled || closed ? 0 : options.prefetch() - held.size();
  }

  /**
   * @param nowMillis this machine's time, which may differ from that of the leader
   */
  synchronized void add(List<dev.funes.proto.v1.Delivery> deliveries, long nowMillis) {
    long now = nanoClock.getAsLong();
    for (var delivery : deliveries) {
      Lease lease = new Lease(delivery.getReceipt());
      lease.endNanos = now + nanos(leaseMillis);
      lease.staleNanos = now + nanos(leaseMillis) / 2;
      // The queue's lease may have been shortened. A wrong clock only causes an early extension.
      long left = Math.min(leaseMillis, delivery.getDeadlineMillis() - nowMillis);
      lease.extendNanos = now + nanos(Math.max(EXTEND_MILLIS_MIN, left / 3));
      held.add(lease);
      unpolled.add(
          new QueueRecord(
              this,
              lease,
              topic,
              FromProto.record(delivery.getRecord()),
              delivery.getDeliveryCount()));
    }
    notifyAll();
  }

  /** Makes the next poll throw the failure, or every later poll if it is final. */
  synchronized void fail(FunesException cause, boolean isFinal) {
    failure = cause;
    failureIsFinal = isFinal;
    notifyAll();
  }

  synchronized List<QueueRecord> poll(int recordsMax, long timeoutNanos)
      throws InterruptedException {
    long started = nanoClock.getAsLong();
    while (true) {
      throwIfFailed();
      if (woken) {
        woken = false;
        return List.of();
      }
      if (stalled) {
        stalled = false;
        onCapacity.run();
      }
      long now = nanoClock.getAsLong();
      List<QueueRecord> records = new ArrayList<>();
      while (records.size() < recordsMax && !unpolled.isEmpty()) {
        QueueRecord next = unpolled.remove();
        next.lease().polled = true;
        records.add(next);
      }
      long left = timeoutNanos - (now - started);
      if (!records.isEmpty() || left <= 0) {
        return List.copyOf(records);
      }
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
  }

  private void throwIfFailed() {
    if (closed) {
      throw new FunesException(ErrorCode.CLOSED, "the consumer is closed");
    }
    FunesException known = failure;
    if (known != null) {
      failure = failureIsFinal ? known : null;
      throw known.rethrowable();
    }
  }

  synchronized void wakeup() {
    woken = true;
    notifyAll();
  }

  CompletableFuture<SettleOutcome> settle(Lease lease, Settlement.Builder settlement) {
    CompletableFuture<Void> recorded = new CompletableFuture<>();
    boolean polled;
    synchronized (this) {
      requireUnsettled(lease);
      lease.settled = true;
      polled = lease.polled;
      unconfirmed.put(lease, recorded);
    }
    // The caller gets a copy, because cancelling this future would skip its action.
    return settler
        .apply(settlement.build())
        .whenComplete((outcome, error) -> {
          lease.lost |= outcome == SettleOutcome.LEASE_LOST;
          synchronized (this) {
            held.remove(lease);
            unconfirmed.remove(lease);
            allConfirmed &= !polled || outcome == SettleOutcome.CONFIRMED;
          }
          recorded.complete(null);
          onCapacity.run();
        })
        .copy();
  }

  /** Leaves the settlement to a transaction, and returns the name of the queue. */
  synchronized String enlist(Lease lease) {
    requireUnsettled(lease);
    lease.enlisted = true;
    if (held.remove(lease)) {
      enlisted.add(lease);
    }
    onCapacity.run();
    return queueName;
  }

  /** The lease's transaction has staged it, or was aborted. */
  void discharge(Lease lease, boolean staged) {
    synchronized (this) {
      lease.settled = true;
      enlisted.remove(lease);
    }
    if (!staged) {
      var unused = settler.apply(lease.settlement(Settlement.Action.NACK).setFailed(true).build());
    }
  }

  CompletableFuture<SettleOutcome> extend(Lease lease, long millis) {
    synchronized (this) {
      requireUnsettled(lease);
    }
    return sendExtension(lease, millis).copy();
  }

  private CompletableFuture<SettleOutcome> sendExtension(Lease lease, long millis) {
    long sent = nanoClock.getAsLong();
    return settler
        .apply(lease.settlement(Settlement.Action.EXTEND).setMillis(millis).build())
        .whenComplete((outcome, error) -> extended(lease, outcome, sent, millis));
  }

  private synchronized void extended(
      Lease lease, @Nullable SettleOutcome outcome, long sentNanos, long millis) {
    lease.extending = false;
    lease.extendNanos = sentNanos + nanos(millis) / 3;
    if (outcome == SettleOutcome.CONFIRMED) {
      lease.endNanos = sentNanos + nanos(millis);
    } else if (outcome == SettleOutcome.LEASE_LOST && !lease.settled && !lease.enlisted) {
      lease.lost = true;
      held.remove(lease);
      onCapacity.run();
    }
  }

  private static void requireUnsettled(Lease lease) {
    if (lease.settled || lease.enlisted) {
      throw new IllegalStateException(
          "the record at offset %d of partition %d is already settled"
              .formatted(lease.receipt.getOffset(), lease.receipt.getPartition()));
    }
  }

  /** Gives back stale records, extends leases that are due, and stops counting expired ones. */
  void maintain() {
    long now = nanoClock.getAsLong();
    List<Lease> stale = new ArrayList<>();
    List<Lease> due = new ArrayList<>();
    synchronized (this) {
      while (!unpolled.isEmpty() && now - unpolled.element().lease().staleNanos >= 0) {
        stale.add(unpolled.remove().lease());
        stalled = true;
      }
      for (Lease lease : enlisted) {
        if (options.autoExtend() && !lease.extending && now - lease.extendNanos >= 0) {
          lease.extending = true;
          due.add(lease);
        }
      }
      for (Iterator<Lease> each = held.iterator(); each.hasNext(); ) {
        Lease lease = each.next();
        if (!lease.polled || lease.settled || lease.extending) {
          continue;
        }
        if (options.autoExtend() && now - lease.extendNanos >= 0) {
          lease.extending = true;
          due.add(lease);
        } else if (!options.autoExtend() && now - lease.endNanos >= 0) {
          each.remove(); // Otherwise records that are never settled would stop the consumer.
          onCapacity.run();
        }
      }
    }
    release(stale);
    for (Lease lease : due) {
      var unused = sendExtension(lease, leaseMillis());
    }
  }

  /** Ends polling. Returns false if it had already ended. */
  synchronized boolean close() {
    boolean wasOpen = !closed;
    closed = true;
    notifyAll();
    return wasOpen;
  }

  void releaseUnpolled() {
    List<Lease> all;
    synchronized (this) {
      all = unpolled.stream().map(QueueRecord::lease).toList();
      unpolled.clear();
    }
    release(all);
  }

  private void release(List<Lease> leases) {
    for (Lease lease : leases) {
      var unused = settle(lease, lease.settlement(Settlement.Action.RETURN));
    }
  }

  /** Completes when every settlement so far has a result. */
  synchronized CompletableFuture<Void> whenSettled() {
    return CompletableFuture.allOf(unconfirmed.values().toArray(CompletableFuture<?>[]::new));
  }

  /** Returns whether every result since the last call was a confirmation. */
  synchronized boolean takeAllConfirmed() {
    boolean result = allConfirmed;
    allConfirmed = true;
    return result;
  }

  private static long nanos(long millis) {
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }
}
