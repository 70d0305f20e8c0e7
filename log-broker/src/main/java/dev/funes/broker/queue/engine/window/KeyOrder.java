package dev.funes.broker.queue.engine.window;

import static java.util.Objects.requireNonNull;

import dev.funes.broker.queue.engine.rows.HolderNames;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides which records of a window may be leased when a queue is ordered by key: the first of each
 * key. A redriven record also waits while a later one is leased. Any other can precede a leased one
 * only if both were leased as a batch.
 *
 * <p>With message groups, a key that has leases belongs to their holder, which alone may lease the
 * key's <i>follower</i>: the record after them. Once the holder has given back an earlier record,
 * the key has no follower until the later leases have ended too. A key without leases may still
 * have an {@linkplain GroupOwners owner}, whose follower its first record is.
 */
public final class KeyOrder {

  /** The records of one key, by offset. */
  private static final class KeyRecords {
    @Nullable String owner;
    final NavigableMap<Long, UnsettledRange> leased = new TreeMap<>();
    final NavigableMap<Long, UnsettledRange> unleased = new TreeMap<>();

    NavigableMap<Long, UnsettledRange> like(UnsettledRange range) {
      return range.state() == UnsettledRange.State.LEASED ? leased : unleased;
    }

    int size() {
      return leased.size() + unleased.size();
    }

    @Nullable UnsettledRange after(long offset) {
      return earlier(value(leased.higherEntry(offset)), value(unleased.higherEntry(offset)));
    }
  }

  private final boolean hasGroups;

  /** By holder and offset. */
  private final Map<String, NavigableMap<Long, UnsettledRange>> followers = new TreeMap<>();

  private Map<Long, KeyRecords> byKey = Map.of();

  public KeyOrder(boolean hasGroups) {
    this.hasGroups = hasGroups;
  }

  public static @Nullable UnsettledRange earlier(
      @Nullable UnsettledRange a, @Nullable UnsettledRange b) {
    return a == null || (b != null && b.from() < a.from()) ? b : a;
  }

  public boolean contains(long key) {
    return byKey.containsKey(key);
  }

  /** Returns the record of the key that any consumer may lease now. */
  public @Nullable UnsettledRange eligible(long key) {
    KeyRecords records = byKey.get(key);
    if (records == null || records.owner != null) {
      return null;
    }
    UnsettledRange first = requireNonNull(records.after(-1));
    boolean isFree = records.leased.isEmpty() || !(hasGroups || first.redriven());
    return isFree && first.state() == UnsettledRange.State.READY ? first : null;
  }

  /**
   * In a message group, a selector may pass the earlier records that it does not match. Otherwise
   * one abandoned reply would block its group.
   */
  public boolean maySelect(UnsettledRange range, String holder) {
    if (!hasGroups) {
      return range.equals(eligible(range.key()));
    }
    UnsettledRange last = value(requireNonNull(byKey.get(range.key())).leased.lastEntry());
    return range.state() == UnsettledRange.State.READY
        && (last == null || (last.from() < range.from() && last.holder().equals(holder)));
  }

  public boolean hasGroups() {
    return hasGroups;
  }

  /** Returns a holder's followers by offset. A blocked row may still precede one. */
  public Collection<UnsettledRange> followers(String holder) {
    NavigableMap<Long, UnsettledRange> ofHolder = followers.get(holder);
    return ofHolder == null ? List.of() : ofHolder.values();
  }

  @Nullable UnsettledRange firstUnleased(long key) {
    KeyRecords records = byKey.get(key);
    return records == null ? null : value(records.unleased.firstEntry());
  }

  /** Returns the record of the key that follows the offset. */
  public @Nullable UnsettledRange after(long key, long offset) {
    KeyRecords records = byKey.get(key);
    return records == null ? null : records.after(offset);
  }

  void add(UnsettledRange range) {
    change(range.key(), records -> records.like(range).put(range.from(), range));
  }

  void remove(UnsettledRange range) {
    change(range.key(), records -> records.like(range).remove(range.from()));
  }

  void setOwner(long key, @Nullable String holder) {
    change(key, records -> records.owner = holder);
  }

  private void change(long key, Consumer<KeyRecords> change) {
    if (byKey.isEmpty()) {
      byKey = new HashMap<>(); // A HashMap never shrinks.
    }
    KeyRecords records = byKey.computeIfAbsent(key, _ -> new KeyRecords());
    indexFollower(records, false);
    change.accept(records);
    indexFollower(records, true);
    if (records.size() == 0 && records.owner == null) {
      byKey.remove(key);
    }
    if (byKey.isEmpty()) {
      byKey = Map.of();
    }
  }

  /** Returns the first offset of the key with the most records, or -1 if no key has several. */
  public long firstOfLongest() {
    return byKey.values().stream()
        .filter(records -> records.size() > 1)
        .max(Comparator.comparingInt(KeyRecords::size))
        .map(records -> requireNonNull(records.after(-1)).from())
        .orElse(-1L);
  }

  private void indexFollower(KeyRecords records, boolean adds) {
    if (!hasGroups || records.unleased.isEmpty()) {
      return;
    }
    UnsettledRange last = value(records.leased.lastEntry());
    String holder = last == null ? records.owner : last.holder();
    UnsettledRange next = records.unleased.firstEntry().getValue();
    if (holder != null
        && (last == null || next.from() > last.from())
        && next.state() == UnsettledRange.State.READY
        && HolderNames.isConsumer(holder)) {
      Map<Long, UnsettledRange> ofHolder = followers.computeIfAbsent(holder, _ -> new TreeMap<>());
      var _ = adds ? ofHolder.put(next.from(), next) : ofHolder.remove(next.from());
      if (ofHolder.isEmpty()) {
        followers.remove(holder);
      }
    }
  }

  private static @Nullable UnsettledRange value(Map.@Nullable Entry<Long, UnsettledRange> entry) {
    return entry == null ? null : entry.getValue();
  }
}
