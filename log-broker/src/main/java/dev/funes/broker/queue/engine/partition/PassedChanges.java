package dev.funes.broker.queue.engine.partition;

import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.window.PassedRecords;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * What has changed among a partition's passed records, while the queue has selectors. Each search
 * asks for the changes since its last look, so an idle one costs nothing. The memory is fixed, at
 * the price of reporting too much. Not thread-safe.
 */
final class PassedChanges implements PassedRecords.Listener {
  private static final int BUCKETS = 256;
  private static final int SPANS_MAX = 1_024;
  private static final int WALKED_KEYS_MAX = 256;

  private record Span(long from, long to, long number) {}

  private final Deque<Span> spans = new ArrayDeque<>();

  /** By the bucket of a key: its last holder, and when that one or anyone got a new chance. */
  private final @Nullable String[] holders = new String[BUCKETS];

  private final long[] changedForHolder = new long[BUCKETS];
  private final long[] changedForAll = new long[BUCKETS];

  /** By key and search: no record of the key before this offset matches and has no lease. */
  private final SequencedMap<Long, Map<SelectorSearch, Long>> walked = new LinkedHashMap<>();

  private long number;
  private long reported;

  static int bucket(long key) {
    return Math.floorMod(Long.hashCode(key), BUCKETS);
  }

  /** Counts the changes. */
  long number() {
    return number;
  }

  @Override
  public void passed(UnsettledRange range) {
    unleased(range);
    Span last = spans.peekLast();
    boolean joins =
        last != null
            && last.number() > reported
            && range.from() <= last.to()
            && range.to() >= last.from();
    Span span = new Span(range.from(), range.to(), ++number);
    spans.add(joins ? join(spans.removeLast(), span) : span);
    if (spans.size() > SPANS_MAX) {
      spans.addFirst(join(spans.removeFirst(), spans.removeFirst()));
    }
  }

  @Override
  public void keyChanged(long key, @Nullable String holder) {
    int bucket = bucket(key);
    (holder != null && holder.equals(holders[bucket]) ? changedForHolder : changedForAll)[bucket] =
        ++number;
    holders[bucket] = holder;
  }

  /** Adds the offsets that have been passed since a number to each set. */
  void report(long since, Collection<OffsetSpans> sets) {
    reported = number;
    for (Iterator<Span> each = spans.descendingIterator(); each.hasNext(); ) {
      Span span = each.next();
      if (span.number() <= since) {
        return;
      }
      sets.forEach(set -> set.add(span.from(), span.to()));
    }
  }

  /** True if a key in one of the buckets may have become available to the holder. */
  boolean hasChanged(BitSet buckets, String holder, long since) {
    return buckets.stream()
        .anyMatch(each ->
            changedForAll[each] > since
                || (changedForHolder[each] > since && holder.equals(holders[each])));
  }

  /** Notes a range without a lease, which the walks along its key have to visit. */
  void unleased(UnsettledRange range) {
    Map<SelectorSearch, Long> walks = walked.get(range.key());
    if (walks != null) {
      walks.replaceAll((_, offset) -> Math.min(offset, range.from()));
    }
  }

  long walkedTo(long key, SelectorSearch search) {
    return walked.getOrDefault(key, Map.of()).getOrDefault(search, 0L);
  }

  void walked(long key, SelectorSearch search, long offset) {
    Map<SelectorSearch, Long> walks = walked.computeIfAbsent(key, _ -> new WeakHashMap<>());
    walks.put(search, offset);
    walked.putLast(key, walks);
    if (walked.size() > WALKED_KEYS_MAX) {
      walked.pollFirstEntry();
    }
  }

  private static Span join(Span earlier, Span later) {
    return new Span(
        Math.min(earlier.from(), later.from()), Math.max(earlier.to(), later.to()), later.number());
  }
}
