package dev.funes.broker.queue.engine.rows;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * For each priority level, the spans of offsets that contain its unread records. Every record of a
 * level within its spans is unread. A level is read in offset order, so joining two of its spans
 * keeps that true, and only makes its reader pass more records of other levels. Not thread-safe.
 */
public final class LevelSpans {
  public static final int SPAN_BYTES = 1 + 2 * Long.BYTES;

  /** How many spans a partition has at most, besides the first of each level. */
  public static final int GAPS_MAX = 32;

  /** A shorter gap is cheaper to read than to store. */
  public static final int GAP_OFFSETS_MIN = 1_024;

  /** From one offset up to, but not including, another. */
  public record Span(int level, long from, long to) {}

  /** No list is empty. */
  private final NavigableMap<Integer, List<Span>> levels = new TreeMap<>();

  public LevelSpans(List<Span> stored) {
    stored.forEach(span -> levels.computeIfAbsent(span.level(), _ -> new ArrayList<>()).add(span));
  }

  public boolean isEmpty() {
    return levels.isEmpty();
  }

  public List<Span> all() {
    List<Span> all = new ArrayList<>();
    levels.values().forEach(all::addAll);
    return all;
  }

  /** Returns the next lower level with a span, or else 0. */
  public int levelBelow(int level) {
    Integer lower = levels.lowerKey(level);
    return lower == null ? 0 : lower;
  }

  /** Returns {@code Long.MAX_VALUE} if the level has no span. */
  public long first(int level) {
    List<Span> spans = levels.get(level);
    return spans == null ? Long.MAX_VALUE : spans.getFirst().from();
  }

  /** Returns {@code Long.MAX_VALUE} if there is no span. */
  public long lowest() {
    long lowest = Long.MAX_VALUE;
    for (List<Span> spans : levels.values()) {
      lowest = Math.min(lowest, spans.getFirst().from());
    }
    return lowest;
  }

  /** The offset must follow all spans. */
  public void add(int level, long offset) {
    List<Span> spans = levels.computeIfAbsent(level, _ -> new ArrayList<>(1));
    if (!spans.isEmpty() && offset - spans.getLast().to() < GAP_OFFSETS_MIN) {
      spans.add(new Span(level, spans.removeLast().from(), offset + 1));
    } else {
      spans.add(new Span(level, offset, offset + 1));
      if (spans.size() > 1 && all().size() - levels.size() > GAPS_MAX) {
        closeShortestGap();
      }
    }
  }

  public void removeBefore(int level, long offset) {
    List<Span> spans = requireNonNull(levels.get(level));
    while (!spans.isEmpty() && spans.getFirst().to() <= offset) {
      spans.removeFirst();
    }
    if (spans.isEmpty()) {
      levels.remove(level);
    } else if (spans.getFirst().from() < offset) {
      spans.set(0, new Span(level, offset, spans.getFirst().to()));
    }
  }

  /** Keeps only the offsets from one up to another. Returns the total length of the spans. */
  public long retain(long from, long to) {
    for (List<Span> spans : levels.values()) {
      spans.replaceAll(
          span -> new Span(span.level(), Math.max(from, span.from()), Math.min(to, span.to())));
      spans.removeIf(span -> span.from() >= span.to());
    }
    levels.values().removeIf(List::isEmpty);
    return all().stream().mapToLong(span -> span.to() - span.from()).sum();
  }

  private void closeShortestGap() {
    List<Span> chosen = null;
    int index = 0;
    long shortest = Long.MAX_VALUE;
    for (List<Span> spans : levels.values()) {
      for (int i = 1; i < spans.size(); i++) {
        long gap = spans.get(i).from() - spans.get(i - 1).to();
        if (gap < shortest) {
          chosen = spans;
          index = i;
          shortest = gap;
        }
      }
    }
    Span second = requireNonNull(chosen).remove(index);
    chosen.set(index - 1, new Span(second.level(), chosen.get(index - 1).from(), second.to()));
  }
}
