package dev.funes.log;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.funes.record.RecordBatch;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Asks the kernel which pages of a segment it caches. A kernel may reclaim any page at any time, so
 * a page that is gone does not prove that the log dropped it. The tests therefore lock the pages
 * that must stay, and ask the log whether it would drop them.
 */
class PageCacheTest {
  private static final int MIB = 1 << 20;
  private static final int BATCHES = 256;

  @TempDir Path directory;
  private PartitionLog log;
  private Path file;
  private long capBefore;

  @BeforeEach
  void write64MibAndDropThem() throws IOException {
    capBefore = SegmentBudgets.SCANS.resize(8L * MIB);
    log =
        PartitionLog.create(
            directory.resolve("history-0.1"),
            new LogSettings(128 * MIB, 1_000, LogSettings.UNLIMITED, LogSettings.UNLIMITED));
    for (int i = 0; i < BATCHES; i++) {
      log.append(Batches.ofBytes(0, MIB / 4), 1, 0);
    }
    Segment segment = log.view().segments().getFirst();
    segment.force(segment.position());
    segment.marks().clear();
    file = segment.file();
    FileScan.dropAll(file);
    assumeTrue(cachedMib(0, 64) < 8, "this file system cannot drop pages");
  }

  @AfterEach
  void close() throws IOException {
    SegmentBudgets.SCANS.resize(capBefore);
    log.close();
  }

  @Test
  void aReplayFromDiskKeepsOnlyWhatItReadLast() throws IOException {
    replay(BATCHES);

    // The kernel may skip a few pages that another core has just touched.
    assertThat(cachedMib(0, 56)).isLessThan(8);
    assertThat(SegmentBudgets.SCANS.usage().used()).isEqualTo(8L * MIB);
  }

  @Test
  void aReplayFromMemoryDropsNothing() throws Throwable {
    SegmentBudgets.SCANS.resize(MIB);
    SegmentBudgets.Usage before = SegmentBudgets.SCANS.usage();

    try (Arena arena = Arena.ofConfined()) {
      lock(0, 6, arena);
      replay(16);
    }

    assertThat(SegmentBudgets.SCANS.usage()).isEqualTo(before);
  }

  @Test
  void aBackgroundScanDropsOnlyWhatItLoaded() throws Throwable {
    readFrom(58);

    try (Arena arena = Arena.ofConfined()) {
      lock(58, 64, arena);
      try (FileScan scan = new FileScan(file)) {
        readFrom(0);
        assertThat(scan.positionsToDrop()).doesNotContain(58L * MIB, 60L * MIB, 62L * MIB);
      }
    }

    assertThat(cachedMib(0, 58)).isLessThan(8);
  }

  /** Keeps a range in memory until the arena closes. Linux lets any user lock 8 MiB. */
  @SuppressWarnings("restricted")
  private void lock(long fromMib, long toMib, Arena arena) throws Throwable {
    Linker linker = Linker.nativeLinker();
    MethodHandle mlock =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("mlock"),
            FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG));
    try (FileChannel channel = FileChannel.open(file)) {
      long bytes = (toMib - fromMib) * MIB;
      MemorySegment pages = channel.map(FileChannel.MapMode.READ_ONLY, fromMib * MIB, bytes, arena);
      assumeTrue((int) mlock.invokeExact(pages, bytes) == 0, "this process cannot lock 6 MiB");
    }
  }

  private void replay(int batches) {
    for (int offset = 0; offset < batches; offset++) {
      var found = (PartitionLog.Fetch.Batches) log.fetch(offset, 1);
      ByteBuffer copy = ByteBuffer.allocate(found.bytes().remaining()).put(found.bytes()).flip();
      assertThat(RecordBatch.at(copy, 0).crcMatches()).isTrue();
    }
  }

  private void readFrom(long mib) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(mib * MIB);
      in.transferTo(OutputStream.nullOutputStream());
    }
  }

  private long cachedMib(int from, int to) throws IOException {
    try (FileChannel channel = FileChannel.open(file);
        Arena arena = Arena.ofConfined()) {
      MemorySegment pages = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
      return LongStream.range(from, to)
          .filter(mib -> pages.asSlice(mib * MIB, 1).isLoaded())
          .count();
    }
  }
}
