package dev.funes.cli.common;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;

/** The state of the pipe that is this process's standard output. Thread-safe. */
final class StandardPipe {
  private static final int FILE_TYPE_BITS = 0xf000;
  private static final int FIFO = 0x1000;

  /** On a pipe, {@code available} asks the kernel for the unread bytes, from either end. */
  private static final FileInputStream CONTENT = new FileInputStream(FileDescriptor.out);

  private StandardPipe() {}

  static boolean exists() throws IOException {
    Path output = Path.of("/proc/self/fd/1");
    return Files.exists(output)
        && ((int) Files.getAttribute(output, "unix:mode") & FILE_TYPE_BITS) == FIFO;
  }

  static int unreadBytes() {
    try {
      return CONTENT.available();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * True once no process can read from the pipe any more. Java has no call for that; see poll(2).
   */
  static boolean hasNoReader() {
    try (Arena arena = Arena.ofConfined()) {
      // A struct pollfd that asks for no event, so that only an error is reported.
      MemorySegment request = arena.allocateFrom(ValueLayout.JAVA_INT, 1, 0);
      return (int) Poll.HANDLE.invokeExact(request, 1L, 0) > 0;
    } catch (Throwable e) {
      throw new IllegalStateException("cannot poll standard output", e);
    }
  }

  /** Linking takes a while, and most commands never need it. */
  private static final class Poll {
    @SuppressWarnings("restricted") // The C signature of poll.
    static final MethodHandle HANDLE =
        Linker.nativeLinker()
            .downcallHandle(
                Linker.nativeLinker().defaultLookup().findOrThrow("poll"),
                FunctionDescriptor.of(
                    ValueLayout.JAVA_INT,
                    ValueLayout.ADDRESS,
                    ValueLayout.JAVA_LONG,
                    ValueLayout.JAVA_INT));
  }
}
