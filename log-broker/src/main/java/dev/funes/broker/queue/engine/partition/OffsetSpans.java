package dev.funes.broker.queue.engine.partition;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A set of offsets in a few spans. To stay small, it joins the closest ones, so it may contain more
 * than was added. Not thread-safe.
 */
final class OffsetSpans {
  private static final int SPANS_MAX = 32;

  /** The end of each span, by its start. */
  private final NavigableMap<Long, Long> spans = new TreeMap<>();

  /** Returns {@code Long.MAX_VALUE} if the set is empty. */
  long first() {
    return spans.isEmpty() ? Long.MAX_VALUE : spans.firstKey();
  }

  void add(long from, long to) {
    Map.Entry<Long, Long> before = spans.floorEntry(from);
    long start = before != null && before.getValue() >= from ? before.getKey() : from;
    Map<Long, Long> joined = spans.subMap(start, true, to, true);
    long end = to;
    for (long each : joined.values()) {
      end = Math.max(end, each);
    }
    joined.clear();
    spans.put(start, end);
    if (spans.size() > SPANS_MAX) {
      closeShortestGap();
    }
  }

  void addAll(OffsetSpans other) {
    other.spans.forEach(this::add);
  }

  void removeBefore(long offset) {
    while (first() < offset) {
      long end = spans.pollFirstEntry().getValue();
      if (end > offset) {
        spans.put(offset, end);
      }
    }
  }

  private void closeShortestGap() {
    long chosen = 0;
    long shortest = Long.MAX_VALUE;
    long previousEnd = -1;
    for (Map.Entry<Long, Long> span : spans.entrySet()) {
      if (previousEnd >= 0 && span.getKey() - previousEnd < shortest) {
        shortest = span.getKey() - previousEnd;
        chosen = span.getKey();
      }
      previousEnd = span.getValue();
    }
    add(chosen - shortest, chosen);
  }
}
