package dev.funes.gateway.transientqueue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.BiPredicate;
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

  /** How many ready messages may have entries before a search stops. */
  static final int SEARCHED_MAX = 10_000;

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

  /** The search of a consumer with a selector. No ready entry before its offset matches. */
  static final class Search {
    private final BiPredicate<TransientQueueRecord, Integer> selector;

    /** A browser takes copies, and never goes back. */
    private final boolean browses;

    private long offset;

    private Search(BiPredicate<TransientQueueRecord, Integer> selector, boolean browses) {
      this.browses = browses;
      this.selector = selector;
    }
  }

  private final List<Search> searches = new ArrayList<>(0);

  /** No message up to this offset returns to the backlog, because a search has reached it. */
  private long searchedOffset = NONE;

  private boolean isWindowFull;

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
    return missingOffset(null);
  }

  /** Like the other method, for a consumer that may have a selector. */
  long missingOffset(@Nullable Search search) {
    Entry head = first(search);
    if (head == null) {
      return backlogCount > 0 && ready.size() < SEARCHED_MAX ? backlogOffset : NONE;
    }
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

  /** Removes the expired messages that consumers would get next, and returns their number. */
  int expire(long nowMillis) {
    int count = 0;
    while (!ready.isEmpty() && isExpired(ready.firstEntry().getValue(), nowMillis)) {
      chargeReady(-ready.pollFirstEntry().getValue().sizeBytes());
      count++;
    }
    for (Search search : searches) {
      for (Entry match = first(search);
          match != null && isExpired(match, nowMillis);
          match = first(search)) {
        ready.remove(match.offset);
        chargeReady(-match.sizeBytes());
        count++;
      }
    }
    return count;
  }

  /** The selector gets each message with the number of its earlier deliveries. */
  Search beginSearch(BiPredicate<TransientQueueRecord, Integer> selector, boolean browses) {
    searches.add(new Search(selector, browses));
    return searches.getLast();
  }

  void endSearch(@Nullable Search search) {
    searches.remove(search);
  }

  /** False if the consumer would get no message even after the inbox has been read. */
  boolean mayHaveMessage(@Nullable Search search) {
    return first(search) != null || missingOffset(search) != NONE;
  }

  /** Returns the first entry that matches, or has no record to tell. */
  private @Nullable Entry first(@Nullable Search search) {
    if (search == null) {
      return ready.isEmpty() ? null : ready.firstEntry().getValue();
    }
    for (Entry entry : ready.tailMap(search.offset).values()) {
      if (entry.offset > searchedOffset && entry.dueMillis == 0) {
        // An entry without its record is not charged, so their number needs a limit.
        if (isWindowFull && readyBytes > memory.allowanceBytes()) {
          return null;
        }
        searchedOffset = entry.offset;
      }
      if (entry.record == null || search.selector.test(entry.record, entry.deliveryCount)) {
        return entry;
      }
      search.offset = entry.offset + 1;
    }
    return null;
  }

  /** Leases the first message; returns null if it is not in memory or no lease is free. */
  @Nullable Lease lease(Object holder) {
    return lease(holder, null);
  }

  /** Like the other method, for a consumer that may have a selector. */
  @Nullable Lease lease(Object holder, @Nullable Search search) {
    Entry entry = first(search);
    TransientQueueRecord record = entry == null ? null : entry.record;
    if (entry == null || record == null || !canLease()) {
      return null;
    }
    if (search != null && search.browses) {
      search.offset = entry.offset + 1;
      return new Lease(record, 0, entry.deliveryCount + 1);
    }
    ready.remove(entry.offset);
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
      // The backlog must follow every message that has been leased.
      if (entry.leaseId == 0 && entry.dueMillis == 0 && entry.offset > searchedOffset) {
        each.remove();
        backlogOffset = entry.offset;
        backlogCount++;
      }
    }
    isWindowFull = ready.size() >= SEARCHED_MAX;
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
    for (Search search : searches) {
      search.offset = search.browses ? search.offset : Math.min(search.offset, entry.offset);
    }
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
