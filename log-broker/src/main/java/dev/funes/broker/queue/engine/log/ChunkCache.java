package dev.funes.broker.queue.engine.log;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The decoded records of one state machine, at most one chunk for each cursor of each partition.
 * Without it, a consumer that takes one record at a time would decode an entire batch for each. Not
 * thread-safe.
 */
public final class ChunkCache {
  private static final long BYTES_MAX = 8 << 20;
  private static final long IDLE_MILLIS = 2_000;

  /** The place of one chunk. */
  static final class Slot {
    private @Nullable DecodedChunk chunk;
  }

  private final NodeMemory.Share memory;

  /** The slots that have a chunk, the oldest first. */
  private final Deque<Slot> filled = new ArrayDeque<>(1);

  private long bytes;
  private boolean used;
  private long usedMillis;

  public ChunkCache(NodeMemory.Share memory) {
    this.memory = memory;
  }

  /** Returns the slot's chunk if it covers the offset. */
  @Nullable DecodedChunk get(Slot slot, long offset) {
    used = true;
    return slot.chunk != null && slot.chunk.covers(offset) ? slot.chunk : null;
  }

  void put(Slot slot, DecodedChunk chunk) {
    empty(slot);
    while (!filled.isEmpty() && bytes + chunk.bytes() > BYTES_MAX) {
      empty(filled.getFirst());
    }
    slot.chunk = chunk;
    bytes += chunk.bytes();
    filled.add(slot);
  }

  /**
   * Drops the chunks if they are no longer read, or if the node has too many.
   *
   * @return the time until it must be called again; {@link Long#MAX_VALUE} if it has no chunks
   */
  public long endStep(long elapsedMillis) {
    if (used) {
      usedMillis = elapsedMillis;
      used = false;
    }
    memory.set(bytes);
    long leftMillis = usedMillis + IDLE_MILLIS - elapsedMillis;
    if (leftMillis <= 0 || memory.capacity() < 0) {
      clear();
    }
    return filled.isEmpty() ? Long.MAX_VALUE : leftMillis;
  }

  public void clear() {
    while (!filled.isEmpty()) {
      empty(filled.getFirst());
    }
    memory.set(0);
  }

  void empty(Slot slot) {
    if (slot.chunk != null) {
      bytes -= slot.chunk.bytes();
      slot.chunk = null;
      filled.remove(slot);
    }
  }
}
