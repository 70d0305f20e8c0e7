package dev.funes.broker.queue.engine.window;

import static java.util.Objects.requireNonNull;

import dev.funes.broker.queue.engine.rows.HolderNames;
import dev.funes.broker.queue.engine.rows.PassedRow;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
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
 * have an {@linkplain GroupOwners owner}, whose follower its first record is. In a queue with
 * {@linkplain QueueAttributes#hasOvertaking overtaking}, a record that was overtaken may follow
 * too.
 *
 * <p>In a fair queue without order, a record loses its key with its lease, so the first of each key
 * is always eligible.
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

  private final boolean hasOvertaking;

  /** By priority level and holder, in the order of their turns. */
  private final NavigableMap<Integer, Map<String, NavigableSet<UnsettledRange>>> followers =
      new TreeMap<>();

  private Map<Long, KeyRecords> byKey = Map.of();

  public KeyOrder(boolean hasGroups, boolean hasOvertaking) {
    this.hasGroups = hasGroups;
    this.hasOvertaking = hasOvertaking;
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
    return takerOf(first) == PassedRow.ANYONE ? first : null;
  }

  /**
   * Returns who may lease the first record of a key that has none, if the key has no idle owner.
   */
  long takerOf(UnsettledRange first) {
    UnsettledRange lease = decisiveLease(first.key());
    if (first.state() != UnsettledRange.State.READY) {
      return PassedRow.NO_TAKER;
    }
    if (lease == null || (!hasGroups && !first.redriven() && first.from() < lease.from())) {
      return PassedRow.ANYONE;
    }
    return hasGroups && follows(first, lease) ? PassedRow.hash(lease.holder()) : PassedRow.NO_TAKER;
  }

  /**
   * True if the leases and the owner of a record's key let a holder take it, once no earlier record
   * is in the way.
   */
  public boolean admits(
      UnsettledRange range, @Nullable UnsettledRange decisiveLease, String holder) {
    if (decisiveLease != null) {
      return follows(range, decisiveLease) && decisiveLease.holder().equals(holder);
    }
    String owner = holderOf(range.key());
    return owner == null || owner.equals(holder);
  }

  /** The lease that decides who may continue a key: the last of a group, and else the first. */
  public @Nullable UnsettledRange decisiveLease(long key) {
    KeyRecords records = byKey.get(key);
    return records == null
        ? null
        : value(hasGroups ? records.leased.lastEntry() : records.leased.firstEntry());
  }

  /** Returns the holder of the key's decisive lease, or else its owner. */
  @Nullable String holderOf(long key) {
    KeyRecords records = byKey.get(key);
    UnsettledRange lease = decisiveLease(key);
    return lease != null ? lease.holder() : records == null ? null : records.owner;
  }

  /** True for the decisive lease of a key, and for its first record without a lease. */
  boolean isDecisive(UnsettledRange range) {
    return range.equals(decisiveLease(range.key())) || range.equals(unleasedFrom(range.key(), 0));
  }

  @Nullable UnsettledRange anyIndecisive(long key) {
    KeyRecords records = requireNonNull(byKey.get(key));
    if (records.unleased.size() > 1) {
      return value(records.unleased.lastEntry());
    }
    return records.leased.size() > 1
        ? value(hasGroups ? records.leased.firstEntry() : records.leased.lastEntry())
        : null;
  }

  public boolean hasGroups() {
    return hasGroups;
  }

  /** Returns a holder's followers of a priority level. A passed record may still precede one. */
  public Collection<UnsettledRange> followers(String holder, int level) {
    NavigableSet<UnsettledRange> ofHolder = followers.getOrDefault(level, Map.of()).get(holder);
    return ofHolder == null ? List.of() : ofHolder;
  }

  /** Returns the next lower priority level with a follower, or else 0. */
  public int levelBelow(int level) {
    Integer lower = followers.lowerKey(level);
    return lower == null ? 0 : lower;
  }

  /** Returns {@code Long.MAX_VALUE} if the holder has no follower. */
  long firstFollowerPlace(String holder) {
    return followers.values().stream()
        .map(ofLevel -> ofLevel.get(holder))
        .filter(Objects::nonNull)
        .mapToLong(ofHolder -> ofHolder.first().place())
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Returns the key's first record without a lease from an offset on. */
  public @Nullable UnsettledRange unleasedFrom(long key, long offset) {
    KeyRecords records = byKey.get(key);
    return records == null ? null : value(records.unleased.ceilingEntry(offset));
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

  private void indexFollower(KeyRecords records, boolean adds) {
    if (!hasGroups || records.unleased.isEmpty()) {
      return;
    }
    UnsettledRange last = value(records.leased.lastEntry());
    String holder = last == null ? records.owner : last.holder();
    UnsettledRange next = records.unleased.firstEntry().getValue();
    if (holder != null
        && (last == null || follows(next, last))
        && next.state() == UnsettledRange.State.READY
        && HolderNames.isConsumer(holder)) {
      int level = next.traits().level();
      var ofLevel = followers.computeIfAbsent(level, _ -> new HashMap<>());
      var ofHolder = ofLevel.computeIfAbsent(holder, _ -> new TreeSet<>(UnsettledRange.BY_PLACE));
      var _ = adds ? ofHolder.add(next) : ofHolder.remove(next);
      if (ofHolder.isEmpty()) {
        ofLevel.remove(holder);
      }
      if (ofLevel.isEmpty()) {
        followers.remove(level);
      }
    }
  }

  private boolean follows(UnsettledRange next, UnsettledRange lease) {
    return HolderNames.isConsumer(lease.holder())
        && (next.from() > lease.from()
            || (hasOvertaking && next.deliveries() == 0 && !next.redriven()));
  }

  private static @Nullable UnsettledRange value(Map.@Nullable Entry<Long, UnsettledRange> entry) {
    return entry == null ? null : entry.getValue();
  }
}
