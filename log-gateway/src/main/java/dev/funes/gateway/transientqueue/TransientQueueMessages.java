package dev.funes.gateway.transientqueue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one transient queue, in the order of their offsets in the inbox. Not thread-safe.
 *
 * <p>The ready messages are a prefix that has entries, and a <b>backlog</b> that is only counted:
 * all of the queue's records from one offset on. A message that has been delivered keeps its entry
 * until it is settled, but may lose its record.
 */
final class TransientQueueMessages {
  static final int LEASES_MAX = 10_000;
  static final long NONE = -1;

  /** One delivery of a message. */
  record Lease(TransientQueueRecord record, long leaseId, int deliveryCount) {}

  private static final class Entry {
    final long offset;
    final long expiresAtMillis;
    @Nullable TransientQueueRecord record;
    int deliveryCount;
    long leaseId;
    @Nullable Object holder;

    Entry(TransientQueueRecord record) {
      this.offset = record.offset();
      this.expiresAtMillis = record.expiresAtMillis();
      this.record = record;
    }

    int sizeBytes() {
      return record == null ? 0 : record.sizeBytes();
    }
  }

  private final TransientQueueMemory memory;
  private final TreeMap<Long, Entry> ready = new TreeMap<>();
  private final Map<Long, Entry> leased = new HashMap<>();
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
    if (backlogCount > 0) {
      backlogCount++;
    } else {
      putReady(new Entry(record));
    }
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
      } else if (reachesBacklog && backlogCount > 0 && record.offset() >= backlogOffset) {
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
    while (!ready.isEmpty() && ready.firstEntry().getValue().expiresAtMillis <= nowMillis) {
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
      if (entry.leaseId == 0) {
        each.remove();
        backlogOffset = entry.offset;
        backlogCount++;
      }
    }
  }

  /** Removes the ready messages and returns their number. */
  long purge() {
    long count = readyCount();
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
