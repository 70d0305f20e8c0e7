package dev.funes.log;

import org.jspecify.annotations.Nullable;

/** Holds the loaded index of a sealed segment, within {@link SegmentBudgets}. Thread-safe. */
final class CachedIndex {
  /** The objects around an index, and the footer of its file. */
  private static final int OVERHEAD_BYTES = 512;

  private final class Loaded extends CacheBudget.Entry {
    private final OffsetIndex index;

    Loaded(OffsetIndex index) {
      super(OVERHEAD_BYTES + (long) index.count() * OffsetIndex.ENTRY_BYTES);
      this.index = index;
    }

    @Override
    void evict() {
      clear();
    }
  }

  private volatile @Nullable Loaded loaded;

  /** The result stays valid after an eviction. */
  @Nullable OffsetIndex get() {
    Loaded now = loaded;
    if (now == null) {
      return null;
    }
    now.markUsed();
    return now.index;
  }

  void set(OffsetIndex index) {
    SegmentBudgets.INDEX_BYTES.ensureCapacity();
    synchronized (this) {
      clear();
      Loaded added = new Loaded(index);
      loaded = added;
      SegmentBudgets.INDEX_BYTES.add(added);
    }
  }

  synchronized void clear() {
    Loaded now = loaded;
    if (now != null) {
      loaded = null;
      SegmentBudgets.INDEX_BYTES.remove(now);
    }
  }
}
