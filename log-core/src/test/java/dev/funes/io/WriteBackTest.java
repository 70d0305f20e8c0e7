package dev.funes.io;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import dev.funes.log.Batches;
import dev.funes.log.LogSettings;
import dev.funes.log.PartitionLog;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Counts a file's dirty pages with cachestat(2), which needs Linux 6.5. */
@Timeout(60)
class WriteBackTest {
  private static final int BYTES = 8 << 20;
  private static final int PAGE_BYTES = 4096;
  private static final long CACHE_STAT = 451; // Number of the system call, every architecture.

  @TempDir private Path directory;

  @Test
  void writesTheRequestedRangeWithoutAnFsync() throws Exception {
    awaitWrittenBack();
  }

  @Test
  void continuesAfterADeletedFile() throws Exception {
    WriteBack.request(directory.resolve("gone"), 0, 1);

    awaitWrittenBack();
  }

  private void awaitWrittenBack() throws IOException {
    assumeThat(SystemCalls.linked()).isNotNull();
    assumeThat(Files.getFileStore(directory).type()).isNotEqualTo("tmpfs");
    Path file = directory.resolve("file");
    try (FileChannel out =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      out.write(ByteBuffer.allocate(BYTES));
    }
    long dirty = dirtyPages(file);
    assumeThat(dirty).as("pages that the kernel takes for changed").isPositive();
    assertThat(dirty).isEqualTo(BYTES / PAGE_BYTES);

    WriteBack.request(file, 0, BYTES / 2);

    // The kernel would begin half a minute later.
    await().atMost(Duration.ofSeconds(10)).until(() -> dirtyPages(file) == BYTES / 2 / PAGE_BYTES);
  }

  @Test
  void appendsRequestWriteBack() throws Exception {
    assumeThat(SystemCalls.linked()).isNotNull();
    assumeThat(Files.getFileStore(directory).type()).isNotEqualTo("tmpfs");
    LogSettings settings =
        new LogSettings(BYTES, 60_000, LogSettings.UNLIMITED, LogSettings.UNLIMITED);
    Path logs = directory.resolve("orders-0.1");
    try (PartitionLog log = PartitionLog.create(logs, settings)) {
      String value = "v".repeat(WriteBack.CHUNK_BYTES / 2);
      for (int i = 0; i < 8; i++) {
        log.append(Batches.of(i, value), 1, 0);
      }
      Path file = logs.resolve("00000000000000000000.log");
      assertThat(Files.size(file)).isGreaterThan(4 * WriteBack.CHUNK_BYTES);

      await()
          .atMost(Duration.ofSeconds(10))
          .until(() -> dirtyPages(file) <= WriteBack.CHUNK_BYTES / PAGE_BYTES);
    }
  }

  /** Returns the number of pages that are not on disk yet, or -1 if the kernel cannot report it. */
  @SuppressWarnings("restricted")
  private static long dirtyPages(Path file) throws IOException {
    SystemCalls calls = Objects.requireNonNull(SystemCalls.linked());
    int descriptor = calls.open(file);
    Linker linker = Linker.nativeLinker();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment all = arena.allocate(16); // From 0, to the end.
      MemorySegment found = arena.allocate(40); // Cached, dirty, being written, and two more.
      long failed =
          (long)
              linker
                  .downcallHandle(
                      linker.defaultLookup().find("syscall").orElseThrow(),
                      FunctionDescriptor.of(
                          JAVA_LONG, JAVA_LONG, JAVA_INT, ADDRESS, ADDRESS, JAVA_INT),
                      Linker.Option.firstVariadicArg(1))
                  .invokeExact(CACHE_STAT, descriptor, all, found, 0);
      return failed == 0 ? found.get(JAVA_LONG, 8) + found.get(JAVA_LONG, 16) : -1;
    } catch (Throwable e) {
      throw new IOException(e);
    } finally {
      calls.close(descriptor);
    }
  }
}
