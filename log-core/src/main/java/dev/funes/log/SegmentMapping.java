package dev.funes.log;

import dev.funes.io.Platform;
import dev.funes.io.SystemCalls;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * The read-only memory mapping of a segment file. It is created on the first read, so partitions
 * without readers use no mapping. {@link SegmentBudgets} caps their number.
 *
 * <p>The mapping has the segment's maximum size, but the file ends with its batches, so read-ahead
 * loads no empty pages. A released mapping is recreated on demand. A reader that still holds the
 * old one fails with an IllegalStateException and never crashes the JVM.
 *
 * <p>Thread-safe. Appends must hold this object's lock, because mapping briefly extends the file.
 */
final class SegmentMapping {
  /** One mapping of the file. */
  final class Mapped extends CacheBudget.Entry {
    private final Arena arena;
    private final MemorySegment memory;
    private final ByteBuffer bytes;
    private volatile boolean read; // since the last unload

    private Mapped(Arena arena, MemorySegment memory) {
      super(1);
      this.arena = arena;
      this.memory = memory;
      this.bytes = memory.asByteBuffer();
    }

    /** Returns the whole mapping, read-only. Only published bytes may be read. */
    ByteBuffer bytes() {
      if (!read) {
        read = true; // Conditional, to avoid cache line contention among readers.
      }
      markUsed();
      return bytes;
    }

    @Override
    void evict() {
      synchronized (SegmentMapping.this) {
        if (equals(mapped)) {
          release();
        } else if (equals(former)) {
          closeFormer();
        } else {
          unmap(); // It was in use when it was replaced.
        }
      }
    }

    /** Excludes {@link #unmap}, after which the addresses may belong to other memory. */
    private synchronized void unload(long position, long length) {
      if (arena.scope().isAlive() && position < memory.byteSize()) {
        memory.asSlice(position, Math.min(length, memory.byteSize() - position)).unload();
      }
    }

    /** Returns false if an I/O call is using the mapping. */
    private synchronized boolean unmap() {
      try {
        arena.close();
      } catch (IllegalStateException inUse) {
        return false;
      }
      SegmentBudgets.MAPPINGS.remove(this);
      return true;
    }
  }

  private final Path file;
  private volatile int capacityBytes;
  private final boolean growing;
  private volatile @Nullable Mapped mapped;
  private volatile @Nullable Mapped former; // The mapping before fileChanged().
  private volatile boolean closed;

  /**
   * @param growing whether the file may be shorter than the capacity
   */
  SegmentMapping(Path file, int capacityBytes, boolean growing) {
    this.file = file;
    this.capacityBytes = capacityBytes;
    this.growing = growing;
    SegmentBudgets.LOCAL_SEGMENTS.increment();
  }

  /**
   * The mapping; throws IllegalStateException when the segment is closed. The caller must not hold
   * the lock of any mapping.
   */
  Mapped mapped() throws IOException {
    Mapped now = mapped;
    if (now != null) {
      return now;
    }
    SegmentBudgets.MAPPINGS.ensureCapacity();
    return map();
  }

  @SuppressWarnings("MustBeClosedChecker") // The mapping owns the arena.
  private synchronized Mapped map() throws IOException {
    Mapped now = mapped;
    if (now != null) {
      return now;
    }
    if (closed) {
      throw new IllegalStateException(file + " is closed");
    }
    Arena arena = Arena.ofShared();
    try {
      now = new Mapped(arena, growing ? mapGrowing(arena) : map(arena));
      mapped = now;
      SegmentBudgets.MAPPINGS.add(now);
      return now;
    } catch (IOException | RuntimeException | Error e) {
      arena.close();
      throw e;
    }
  }

  private MemorySegment map(Arena arena) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      return channel.map(MapMode.READ_ONLY, 0, capacityBytes, arena);
    }
  }

  private MemorySegment mapGrowing(Arena arena) throws IOException {
    synchronized (SegmentFiles.lengthLock(file)) {
      try (FileChannel channel =
          FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
        long length = channel.size();
        MemorySegment memory = channel.map(MapMode.READ_ONLY, 0, capacityBytes, arena);
        // Mapping made the file as long as the mapping. Windows cannot truncate a mapped file, and
        // keeps the zeros, as a crash at this point does.
        if (!Platform.IS_WINDOWS) {
          channel.truncate(length);
        }
        return memory;
      }
    }
  }

  /**
   * Returns true if the mapping was read since the last call, and then removes its pages up to
   * {@code end} from the process. They may stay in the page cache, and are faulted in on access.
   */
  boolean unloadWhenRead(int end) {
    Mapped now = mapped;
    if (now == null || !now.read) {
      return false;
    }
    now.read = false;
    now.unload(0, end);
    return true;
  }

  /** Removes a range from the process and from the page cache. */
  void dropPages(long position, long length) {
    Mapped now = mapped;
    if (now != null) {
      now.unload(position, length);
    }
    if (!closed) {
      SystemCalls.evictIfSupported(file, position, length);
    }
  }

  boolean isMapped() {
    return mapped != null;
  }

  /**
   * Makes the next reader map the file again, because it was replaced or its capacity grew. The old
   * mapping stays readable until the next {@link #release} or {@link #close}.
   */
  synchronized void fileChanged() {
    Mapped now = mapped;
    if (now != null) {
      closeFormer(); // Rare. Readers of that older mapping must retry.
      former = now;
      mapped = null;
    }
  }

  /** Raises the capacity. It never decreases. */
  synchronized void grow(int bytes) {
    if (growing && bytes > capacityBytes) {
      capacityBytes = bytes;
      fileChanged();
    }
  }

  /**
   * Ensures capacity up to {@code end}. It at least doubles, because remapping disturbs readers.
   */
  synchronized void cover(int end) {
    if (end > capacityBytes) {
      grow(Math.clamp(2L * capacityBytes, end, Integer.MAX_VALUE));
    }
  }

  boolean isReleasable() {
    return mapped != null || former != null;
  }

  boolean isClosed() {
    return closed;
  }

  /** Unmaps the file until the next read. Returns false if it is not mapped, or is in use. */
  synchronized boolean release() {
    boolean releasedFormer = closeFormer();
    Mapped now = mapped;
    if (now == null) {
      return releasedFormer;
    }
    mapped = null; // First, so that new readers wait for the lock and map again.
    if (now.unmap()) {
      return true;
    }
    mapped = now;
    return false;
  }

  /**
   * Unmaps permanently. Returns false if an I/O call is using the mapping; the caller must retry.
   */
  synchronized boolean close() {
    Mapped now = mapped;
    if (now != null && !now.unmap()) {
      return false;
    }
    closeFormer();
    mapped = null;
    if (!closed) {
      SegmentBudgets.LOCAL_SEGMENTS.decrement();
    }
    closed = true;
    return true;
  }

  private boolean closeFormer() {
    Mapped old = former;
    if (old == null || !old.unmap()) {
      return false;
    }
    former = null;
    return true;
  }
}
