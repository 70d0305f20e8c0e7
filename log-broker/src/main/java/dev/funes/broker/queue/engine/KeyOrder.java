package dev.funes.broker.queue.engine;

import static java.util.Objects.requireNonNull;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which records of a window may be leased when a queue is ordered by key: the first of each
 * key. A redriven record also waits while a later one is leased. Any other can precede a leased one
 * only if both were leased as a batch.
 */
final class KeyOrder {
  private static final long FNV_BASIS = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  /** The records of one key, by offset. */
  private static final class KeyRecords {
    final NavigableMap<Long, UnsettledRange> ranges = new TreeMap<>();
    int leased;

    @Nullable UnsettledRange eligible() {
      UnsettledRange first = ranges.isEmpty() ? null : ranges.firstEntry().getValue();
      return first != null
              && first.state() == UnsettledRange.State.READY
              && (leased == 0 || !first.redriven())
          ? first
          : null;
    }
  }

  private Map<Long, KeyRecords> byKey = Map.of();

  /**
   * Returns the 64-bit FNV-1a hash of a key, or 0 without a key. Rows store it. Two keys with one
   * hash share an order, which delays records but breaks no guarantee.
   */
  static long hash(byte @Nullable [] key) {
    if (key == null) {
      return 0;
    }
    long hash = FNV_BASIS;
    for (byte each : key) {
      hash = (hash ^ (each & 0xff)) * FNV_PRIME;
    }
    return hash == 0 ? 1 : hash;
  }

  boolean contains(long key) {
    return byKey.containsKey(key);
  }

  /** Returns the record of the key that may be leased now. */
  @Nullable UnsettledRange eligible(long key) {
    KeyRecords records = byKey.get(key);
    return records == null ? null : records.eligible();
  }

  /** Returns the record of the key that follows the offset. */
  @Nullable UnsettledRange after(long key, long offset) {
    KeyRecords records = byKey.get(key);
    Map.Entry<Long, UnsettledRange> next =
        records == null ? null : records.ranges.higherEntry(offset);
    return next == null ? null : next.getValue();
  }

  void add(UnsettledRange range) {
    if (byKey.isEmpty()) {
      byKey = new HashMap<>(); // A HashMap never shrinks.
    }
    KeyRecords records = byKey.computeIfAbsent(range.key(), _ -> new KeyRecords());
    records.ranges.put(range.from(), range);
    records.leased += range.state() == UnsettledRange.State.LEASED ? 1 : 0;
  }

  void remove(UnsettledRange range) {
    KeyRecords records = requireNonNull(byKey.get(range.key()));
    records.ranges.remove(range.from());
    records.leased -= range.state() == UnsettledRange.State.LEASED ? 1 : 0;
    if (records.ranges.isEmpty()) {
      byKey.remove(range.key());
    }
    if (byKey.isEmpty()) {
      byKey = Map.of();
    }
  }

  /** Returns the first offset of the key with the most records, or -1 if no key has several. */
  long firstOfLongest() {
    return byKey.values().stream()
        .filter(records -> records.ranges.size() > 1)
        .max(Comparator.comparingInt(records -> records.ranges.size()))
        .map(records -> records.ranges.firstKey())
        .orElse(-1L);
  }
}
