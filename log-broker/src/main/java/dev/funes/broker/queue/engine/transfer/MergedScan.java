package dev.funes.broker.queue.engine.transfer;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads several sequences that ascend by offset as one, a few items at a time.
 *
 * @param <T> the items
 */
final class MergedScan<T> {
  private static final int SLICE_ITEMS = 1_000;

  /** Returns the first items from an offset on. */
  interface Source<T> {
    List<T> from(long offset, int itemsMax);
  }

  private final List<Source<T>> sources;
  private final ToLongFunction<T> end;
  private final List<ArrayDeque<T>> slices = new ArrayList<>();

  /**
   * @param end gives the offset after an item
   */
  MergedScan(List<Source<T>> sources, ToLongFunction<T> end) {
    this.sources = sources;
    this.end = end;
    sources.forEach(source -> slices.add(new ArrayDeque<>(source.from(0, SLICE_ITEMS))));
  }

  /** Returns the next item without removing it, or null at the end. */
  @Nullable T peek() {
    return slices.get(lowest()).peek();
  }

  T take() {
    int source = lowest();
    ArrayDeque<T> slice = slices.get(source);
    T item = slice.remove();
    if (slice.isEmpty()) {
      slice.addAll(sources.get(source).from(end.applyAsLong(item), SLICE_ITEMS));
    }
    return item;
  }

  private int lowest() {
    int lowest = 0;
    for (int i = 1; i < slices.size(); i++) {
      lowest = endOfFirst(i) < endOfFirst(lowest) ? i : lowest;
    }
    return lowest;
  }

  private long endOfFirst(int source) {
    T first = slices.get(source).peek();
    return first == null ? Long.MAX_VALUE : end.applyAsLong(first);
  }
}
