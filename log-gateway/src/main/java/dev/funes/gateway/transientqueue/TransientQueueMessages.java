package dev.funes.gateway.transientqueue;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one transient queue, in the order of their offsets in the inbox. Not thread-safe.
 *
 * <p>The ready messages are a prefix that has entries, and a <b>backlog</b> that is only counted:
 * all of the queue's records from one offset on. A message that has been delivered keeps its entry
 * until it is settled, but may lose its record. So does a delayed message, which is never part of
 * the backlog.
 */
final class TransientQueueMessages {
  static final int LEASES_MAX = 200_000;
  static final long NONE = -1;

  /** One delivery of a message. */
  record Lease(TransientQueueRecord record, long leaseId, int deliveryCount) {}

  private static final class Entry {
    final long offset;
    final long expiresAtMillis;
    final long dueMillis;
    final boolean hasTimeToLive;

    /** The round in which it became ready; 0 if it came from the backlog. */
    long round;

    @Nullable TransientQueueRecord record;
    int deliveryCount;
    long leaseId;
    @Nullable Object holder;

    Entry(TransientQueueRecord record) {
      this.offset = record.offset();
      this.expiresAtMillis = record.expiresAtMillis();
      this.dueMillis = record.dueMillis();
      this.hasTimeToLive = record.hasTimeToLive();
      this.record = record;
    }

    int sizeBytes() {
      return record == null ? 0 : record.sizeBytes();
    }
  }

  private final TransientQueueMemory memory;
  private final TreeMap<Long, Entry> ready = new TreeMap<>();
  private final Map<Long, Entry> leased = new HashMap<>();
  private final PriorityQueue<Entry> delayed =
      new PriorityQueue<>(1, Comparator.comparingLong(entry -> entry.dueMillis));
  private long round = 1;
  private long delayedBytes;
  private long readyBytes;
  private long leasedBytes;
  private long backlogOffset;
  private long backlogCount;
  private long lastLeaseId;

  TransientQueueMessages(TransientQueueMemory memory) {
    this.memory = memory;
  }

  long readyCount() {
    return ready.size() + backlogCount;
  }

  boolean canLease() {
    return leased.size() < LEASES_MAX;
  }

  /** Adds the next record of the inbox. Call {@link #trim} after leasing what is wanted. */
  void add(TransientQueueRecord record) {
    Entry entry = new Entry(record);
    if (entry.dueMillis != 0) {
      if (delayedBytes + record.sizeBytes() > memory.allowanceBytes()) {
        entry.record = null;
      }
      delayed.add(entry);
      chargeDelayed(1, entry.sizeBytes());
    } else if (backlogCount > 0) {
      backlogCount++;
    } else {
      entry.round = round;
      putReady(entry);
    }
  }

  int delayedCount() {
    return delayed.size();
  }

  /**
   * Makes the messages ready whose delay has ended. Returns the end of the next, or {@link #NONE}.
   */
  long releaseDue(long nowMillis) {
    while (!delayed.isEmpty() && delayed.element().dueMillis <= nowMillis) {
      Entry entry = delayed.remove();
      chargeDelayed(-1, -entry.sizeBytes());
      entry.round = round;
      putReady(entry);
    }
    return delayed.isEmpty() ? NONE : delayed.element().dueMillis;
  }

  /** The waiting consumers have been offered the new messages, whose time to live now applies. */
  void endRound() {
    round++;
  }

  /** The offset from which the inbox must be read before the next lease, or {@link #NONE}. */
  long missingOffset() {
    if (ready.isEmpty()) {
      return backlogCount > 0 ? backlogOffset : NONE;
    }
    Entry head = ready.firstEntry().getValue();
    return head.record == null ? head.offset : NONE;
  }

  /** Takes all of the queue's records in a range of offsets, each of which was added before. */
  void reread(long fromOffset, List<TransientQueueRecord> records, long nextOffset) {
    boolean reachesBacklog = fromOffset <= backlogOffset && backlogOffset < nextOffset;
    for (TransientQueueRecord record : records) {
      Entry entry = ready.get(record.offset());
      if (entry != null && entry.record == null) {
        entry.record = record;
        chargeReady(record.sizeBytes());
      } else if (reachesBacklog
          && backlogCount > 0
          && record.offset() >= backlogOffset
          && record.dueMillis() == 0) {
        backlogCount--;
        putReady(new Entry(record));
      }
    }
    if (reachesBacklog) {
      backlogOffset = nextOffset;
    }
  }

  /** Removes the expired messages at the head, and returns their number. */
  int expire(long nowMillis) {
    int count = 0;
    while (!ready.isEmpty() && isExpired(ready.firstEntry().getValue(), nowMillis)) {
      chargeReady(-ready.pollFirstEntry().getValue().sizeBytes());
      count++;
    }
    return count;
  }

  /** Leases the first message; returns null if it is not in memory or no lease is free. */
  @Nullable Lease lease(Object holder) {
    TransientQueueRecord record = ready.isEmpty() ? null : ready.firstEntry().getValue().record;
    if (record == null || !canLease()) {
      return null;
    }
    Entry entry = ready.pollFirstEntry().getValue();
    chargeReady(-record.sizeBytes());
    if (leasedBytes + record.sizeBytes() > memory.allowanceBytes()) {
      entry.record = null;
    }
    chargeLeased(entry.sizeBytes());
    entry.holder = holder;
    entry.leaseId = ++lastLeaseId;
    leased.put(entry.offset, entry);
    return new Lease(record, entry.leaseId, ++entry.deliveryCount);
  }

  /** Removes a leased message. Returns false if the lease has ended. */
  boolean remove(long offset, long leaseId) {
    return endLease(offset, leaseId) != null;
  }

  /** Returns a leased message to its place. Returns false if the lease has ended. */
  boolean requeue(long offset, long leaseId, boolean countsAsDelivered) {
    Entry entry = endLease(offset, leaseId);
    if (entry != null) {
      entry.deliveryCount -= countsAsDelivered ? 0 : 1;
      putReady(entry);
    }
    return entry != null;
  }

  void requeueAll(Object holder) {
    leased.values().stream()
        .filter(entry -> holder.equals(entry.holder))
        .toList()
        .forEach(entry -> requeue(entry.offset, entry.leaseId, true));
  }

  /** Drops the last records until the rest fit in memory. */
  void trim() {
    for (var each = ready.descendingMap().values().iterator();
        readyBytes > memory.allowanceBytes(); ) {
      Entry entry = each.next();
      chargeReady(-entry.sizeBytes());
      entry.record = null;
      // Leases go in order, so no message after one that was never leased has been leased.
      if (entry.leaseId == 0 && entry.dueMillis == 0) {
        each.remove();
        backlogOffset = entry.offset;
        backlogCount++;
      }
    }
  }

  /** Removes the ready and delayed messages and returns their number. */
  long purge() {
    long count = readyCount() + delayed.size();
    chargeDelayed(-delayed.size(), -delayedBytes);
    delayed.clear();
    ready.clear();
    backlogCount = 0;
    chargeReady(-readyBytes);
    return count;
  }

  /** Removes all messages and returns their number. */
  long clear() {
    long count = purge() + leased.size();
    leased.clear();
    chargeLeased(-leasedBytes);
    return count;
  }

  private @Nullable Entry endLease(long offset, long leaseId) {
    Entry entry = leased.get(offset);
    if (entry == null || entry.leaseId != leaseId) {
      return null;
    }
    leased.remove(offset);
    entry.holder = null;
    chargeLeased(-entry.sizeBytes());
    return entry;
  }

  private boolean isExpired(Entry entry, long nowMillis) {
    return entry.expiresAtMillis <= nowMillis && !(entry.hasTimeToLive && entry.round == round);
  }

  private void chargeDelayed(int count, long bytes) {
    delayedBytes += bytes;
    memory.add(bytes);
    memory.countDelayed(count);
  }

  private void putReady(Entry entry) {
    ready.put(entry.offset, entry);
    chargeReady(entry.sizeBytes());
  }

  private void chargeReady(long bytes) {
    readyBytes += bytes;
    memory.add(bytes);
  }

  private void chargeLeased(long bytes) {
    leasedBytes += bytes;
    memory.add(bytes);
  }
}
