package dev.funes.gateway.transientqueue;

import dev.funes.record.LogRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * The packs that hold the saved messages of one transient queue. Their ranges are in order, and
 * either equal or disjoint. Not thread-safe.
 */
final class SavedBacklog {
  /** All records of the queue from the requested offset up to the next. */
  record Page(List<LogRecord> records, long nextOffset) {}

  private final TransientQueueMemory memory;
  private final LongUnaryOperator nextHeld;
  private final List<SavedPack> packs = new ArrayList<>(0);
  private long bytes;
  private long gapEnd;

  /**
   * @param nextHeld see {@link TransientQueueMessages#nextHeld}
   */
  SavedBacklog(TransientQueueMemory memory, LongUnaryOperator nextHeld) {
    this.memory = memory;
    this.nextHeld = nextHeld;
  }

  long bytes() {
    return bytes;
  }

  int packCount() {
    return packs.size();
  }

  /** Some messages before this offset left the inbox before they were saved; 0 if none did. */
  long gapEnd() {
    return gapEnd;
  }

  boolean needs(long from, long until) {
    return nextHeld.applyAsLong(from) < until;
  }

  void add(SavedPack pack) {
    pack.retain();
    packs.add(pack);
    bytes += pack.sizeBytes();
  }

  /** Notes that the inbox no longer has a range that was not saved. */
  void skip(long from, long until) {
    if (needs(from, until)) {
      gapEnd = until;
    }
  }

  /** The bytes that {@link #read} loads from the spool. */
  long readBytes(long offset) {
    return firstRange(offset).stream().mapToLong(SavedPack::sizeBytes).sum();
  }

  /**
   * @param savedUntil every message of the queue before this offset is in a pack
   */
  Page read(String queueId, long offset, int bytesMax, long savedUntil) {
    List<LogRecord> records = new ArrayList<>();
    long until = savedUntil;
    for (SavedPack pack : firstRange(offset)) {
      until = Math.min(until, pack.read(queueId, offset, bytesMax, records));
    }
    long next = until;
    records.removeIf(record -> record.offset() >= next);
    records.sort(Comparator.comparingLong(LogRecord::offset));
    return new Page(records, next);
  }

  /** Releases the packs at or after an offset, if the queue has no message left in their range. */
  void release(long offset) {
    if (!packs.isEmpty()) {
      List<SavedPack> range = firstRange(offset);
      if (!range.isEmpty() && !needs(range.getFirst().from, range.getFirst().until)) {
        range.forEach(this::free);
        range.clear();
      }
    }
  }

  /** Releases every pack in whose range the queue has no message left. */
  void releaseAll() {
    packs.removeIf(pack -> {
      boolean isUnused = !needs(pack.from, pack.until);
      if (isUnused) {
        free(pack);
      }
      return isUnused;
    });
  }

  private void free(SavedPack pack) {
    bytes -= pack.sizeBytes();
    if (pack.release()) {
      memory.countSaved(-1, -pack.sizeBytes());
    }
  }

  /** Returns a view of the packs of the first range that ends after the offset. */
  private List<SavedPack> firstRange(long offset) {
    int first = 0;
    for (int last = packs.size(); first < last; ) {
      int middle = (first + last) >>> 1;
      if (packs.get(middle).until > offset) {
        last = middle;
      } else {
        first = middle + 1;
      }
    }
    int end = first;
    while (end < packs.size() && packs.get(end).from == packs.get(first).from) {
      end++;
    }
    return packs.subList(first, end);
  }
}
