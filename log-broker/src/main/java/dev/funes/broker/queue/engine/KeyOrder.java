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
 * key, unless another one of that key is leased.
 */
final class KeyOrder {
  private static final long FNV_BASIS = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  /** The records of one key, by offset. */
  private static final class Line {
    final NavigableMap<Long, UnsettledRange> runs = new TreeMap<>();
    int leased;

    @Nullable UnsettledRange eligible() {
      UnsettledRange first = runs.isEmpty() || leased > 0 ? null : runs.firstEntry().getValue();
      return first != null && first.state() == UnsettledRange.State.READY ? first : null;
    }
  }

  private Map<Long, Line> lines = Map.of();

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
    return lines.containsKey(key);
  }

  /** Returns the record of the key that may be leased now. */
  @Nullable UnsettledRange eligible(long key) {
    Line line = lines.get(key);
    return line == null ? null : line.eligible();
  }

  /** Returns the record of the key that follows the offset, if it is ready. */
  @Nullable UnsettledRange readyAfter(long key, long offset) {
    Line line = lines.get(key);
    Map.Entry<Long, UnsettledRange> next = line == null ? null : line.runs.higherEntry(offset);
    return next != null && next.getValue().state() == UnsettledRange.State.READY
        ? next.getValue()
        : null;
  }

  void add(UnsettledRange run) {
    if (lines.isEmpty()) {
      lines = new HashMap<>(); // A HashMap never shrinks.
    }
    Line line = lines.computeIfAbsent(run.key(), _ -> new Line());
    line.runs.put(run.from(), run);
    line.leased += run.state() == UnsettledRange.State.LEASED ? 1 : 0;
  }

  void remove(UnsettledRange run) {
    Line line = requireNonNull(lines.get(run.key()));
    line.runs.remove(run.from());
    line.leased -= run.state() == UnsettledRange.State.LEASED ? 1 : 0;
    if (line.runs.isEmpty()) {
      lines.remove(run.key());
    }
    if (lines.isEmpty()) {
      lines = Map.of();
    }
  }

  /** Returns the first offset of the key with the most records, or -1 if no key has several. */
  long firstOfLongest() {
    return lines.values().stream()
        .filter(line -> line.runs.size() > 1)
        .max(Comparator.comparingInt(line -> line.runs.size()))
        .map(line -> line.runs.firstKey())
        .orElse(-1L);
  }
}
