package dev.funes.io;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls of Linux that Java has no method for. Any thread. */
public final class SystemCalls {
  static final int NONE = -1;

  private static final int OPEN_READ_CLOSE_ON_EXEC = 0x80000; // Linux, every architecture
  private static final int WRITE_AND_WAIT_AFTER = 2 | 4;
  private static final int DONT_NEED = 4; // Not on s390, where it means nothing.
  private static final int COLLAPSE = 25; // Since Linux 6.1.

  /**
   * What the kernel says of pages that it gives up: an I/O error, no space, a file system that can
   * only be read, one that is damaged, no quota.
   */
  private static final Set<Integer> LOST = Set.of(5, 28, 30, 117, 122);

  private static final StructLayout CALL_STATE = Linker.Option.captureStateLayout();
  private static final VarHandle ERRNO =
      CALL_STATE.varHandle(MemoryLayout.PathElement.groupElement("errno"));

  private static final @Nullable SystemCalls LINKED =
      System.getProperty("os.name", "").equals("Linux") ? link() : null;

  private final MethodHandle open;
  private final MethodHandle close;
  private final MethodHandle syncFileSystem;
  private final MethodHandle syncFileRange;
  private final MethodHandle advise;
  private final MethodHandle adviseMemory;

  private SystemCalls(
      MethodHandle open,
      MethodHandle close,
      MethodHandle syncFileSystem,
      MethodHandle syncFileRange,
      MethodHandle advise,
      MethodHandle adviseMemory) {
    this.open = open;
    this.close = close;
    this.syncFileSystem = syncFileSystem;
    this.syncFileRange = syncFileRange;
    this.advise = advise;
    this.adviseMemory = adviseMemory;
  }

  /** Null where they are not. */
  public static @Nullable SystemCalls linked() {
    return LINKED;
  }

  /** A descriptor to read a file or directory by; {@link #NONE} when it cannot be opened. */
  int open(Path path) {
    try (Arena arena = Arena.ofConfined()) {
      int descriptor =
          (int) open.invokeExact(arena.allocateFrom(path.toString()), OPEN_READ_CLOSE_ON_EXEC);
      return descriptor >= 0 ? descriptor : NONE;
    } catch (Throwable e) {
      throw unexpected(e);
    }
  }

  void close(int descriptor) {
    try {
      int closed = (int) close.invokeExact(descriptor);
      assert closed == 0 : "failed to close a file descriptor";
    } catch (Throwable e) {
      throw unexpected(e);
    }
  }

  /** See syncfs(2); false when it failed. */
  boolean syncFileSystem(int descriptor) {
    try {
      return (int) syncFileSystem.invokeExact(descriptor) == 0;
    } catch (Throwable e) {
      throw unexpected(e);
    }
  }

  /**
   * Writes the changed pages of a part of a file and waits for the disk, but has it promise
   * nothing: see sync_file_range(2).
   *
   * @return false when the disk has failed. To tell it once is all that the kernel does: a force of
   *     the file by another descriptor hears nothing of it
   */
  boolean writeBack(int descriptor, long position, long bytes) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = arena.allocate(CALL_STATE);
      int result =
          (int) syncFileRange.invokeExact(state, descriptor, position, bytes, WRITE_AND_WAIT_AFTER);
      if (result == 0) {
        return true;
      }
      int error = (int) ERRNO.get(state, 0L);
      return !LOST.contains(error);
    } catch (Throwable e) {
      throw unexpected(e);
    }
  }

  /**
   * Takes the pages that lie wholly in a part of a file out of the page cache: see
   * posix_fadvise(2). A hint; those that are not on the disk stay.
   */
  public void evict(Path file, long position, long bytes) {
    int descriptor = open(file);
    if (descriptor == NONE) {
      return;
    }
    try {
      evict(descriptor, position, bytes);
    } finally {
      close(descriptor);
    }
  }

  /** As {@link #evict(Path, long, long)}, for an open file. */
  void evict(int descriptor, long position, long bytes) {
    try {
      var _ = (int) advise.invokeExact(descriptor, position, bytes, DONT_NEED);
    } catch (Throwable e) {
      throw unexpected(e);
    }
  }

  /**
   * Has memory consist of huge pages: see madvise(2).
   *
   * @param memory begins and ends where such pages do
   * @return false when the kernel has none, or none free
   */
  boolean makeHugePages(MemorySegment memory) {
    try {
      return (int) adviseMemory.invokeExact(memory, memory.byteSize(), COLLAPSE) == 0;
    } catch (Throwable e) {
      throw unexpected(e);
    }
  }

  private static RuntimeException unexpected(Throwable thrown) {
    if (thrown instanceof Error error) {
      throw error;
    }
    return thrown instanceof RuntimeException unchecked
        ? unchecked
        : new IllegalStateException("native call failed", thrown);
  }

  @SuppressWarnings("restricted") // Well-known calls of the C library, with their C signatures.
  private static @Nullable SystemCalls link() {
    Linker linker = Linker.nativeLinker();
    SymbolLookup lookup = linker.defaultLookup();
    var open = lookup.find("open");
    var close = lookup.find("close");
    var syncfs = lookup.find("syncfs");
    var syncFileRange = lookup.find("sync_file_range");
    var advise = lookup.find("posix_fadvise");
    var adviseMemory = lookup.find("madvise");
    if (Stream.of(open, close, syncfs, syncFileRange, advise, adviseMemory)
        .anyMatch(Optional::isEmpty)) {
      return null;
    }
    FunctionDescriptor ofDescriptor = FunctionDescriptor.of(JAVA_INT, JAVA_INT);
    return new SystemCalls(
        linker.downcallHandle(
            open.get(),
            FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
            Linker.Option.firstVariadicArg(2)),
        linker.downcallHandle(close.get(), ofDescriptor),
        linker.downcallHandle(syncfs.get(), ofDescriptor),
        linker.downcallHandle(
            syncFileRange.get(),
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT),
            Linker.Option.captureCallState("errno")),
        linker.downcallHandle(
            advise.get(),
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT)),
        linker.downcallHandle(
            adviseMemory.get(), FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT)));
  }
}
