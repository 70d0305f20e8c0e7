package dev.funes.log;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** Keeps a test independent of the kernel, which may reclaim any cached page at any time. */
final class KernelPages {
  private static final long CACHESTAT = 451;
  private static final int NR_CACHE = 0;
  private static final int NR_EVICTED = 3;

  private KernelPages() {}

  /** Keeps a range in memory until the arena closes. By default, a user may lock 8 MiB. */
  static void lock(Path file, long position, long bytes, Arena arena) throws Throwable {
    MethodHandle mlock = function("mlock", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG));
    try (FileChannel channel = FileChannel.open(file)) {
      MemorySegment pages = channel.map(FileChannel.MapMode.READ_ONLY, position, bytes, arena);
      assumeTrue((int) mlock.invokeExact(pages, bytes) == 0, "this process cannot lock pages");
    }
  }

  /**
   * Whether a page is cached or was reclaimed. The kernel counts a page that it has reclaimed as
   * evicted, but not one that a program has dropped. See cachestat(2).
   */
  static boolean wasKept(Path file, long position) throws Throwable {
    assumeTrue(System.getProperty("os.name").equals("Linux"), "needs Linux");
    MethodHandle open =
        function(
            "open",
            FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
            Linker.Option.firstVariadicArg(2));
    MethodHandle close = function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    MethodHandle syscall =
        function(
            "syscall",
            FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_INT, ADDRESS, ADDRESS, JAVA_INT),
            Linker.Option.firstVariadicArg(1));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment range = arena.allocateFrom(JAVA_LONG, position, 1);
      MemorySegment counts = arena.allocate(JAVA_LONG, 5);
      int descriptor = (int) open.invokeExact(arena.allocateFrom(file.toString()), 0);
      long result = (long) syscall.invokeExact(CACHESTAT, descriptor, range, counts, 0);
      var _ = (int) close.invokeExact(descriptor);
      assumeTrue(result == 0, "needs cachestat, from Linux 6.5");
      return counts.getAtIndex(JAVA_LONG, NR_CACHE) + counts.getAtIndex(JAVA_LONG, NR_EVICTED) > 0;
    }
  }

  @SuppressWarnings("restricted")
  private static MethodHandle function(
      String name, FunctionDescriptor descriptor, Linker.Option... options) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), descriptor, options);
  }
}
