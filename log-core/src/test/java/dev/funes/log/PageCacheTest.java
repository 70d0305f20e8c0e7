package dev.funes.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.funes.record.RecordBatch;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Asks the kernel which pages of a segment it caches. */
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
  void aReplayFromDiskKeepsOnlyWhatItReadLast() throws Throwable {
    replay(0, 64);

    // The kernel may skip a few pages that another core has just touched.
    assertThat(cachedMib(0, 56)).isLessThan(8);
    assertThat(keptMib(56, 64)).isEqualTo(8);
  }

  @Test
  void aReplayFromMemoryDropsNothing() throws Throwable {
    readFrom(0);

    for (int mib = 0; mib < 64; mib++) {
      try (Arena arena = Arena.ofConfined()) {
        KernelPages.lock(
            file, (long) mib * MIB, Math.min(4L * MIB, Files.size(file) - (long) mib * MIB), arena);
        replay(mib, mib + 1);
      }
    }

    assertThat(keptMib(0, 64)).isEqualTo(64);
  }

  @Test
  void aBackgroundScanDropsOnlyWhatItLoaded() throws Throwable {
    readFrom(48);
    FileScan scan;
    try (Arena arena = Arena.ofConfined()) {
      // The scan decides by the last byte of each chunk.
      for (long end = 64L * MIB; end > 48L * MIB; end -= ScanCache.CHUNK_BYTES) {
        KernelPages.lock(file, end - 1, 1, arena);
      }
      scan = new FileScan(file);
    }

    try (scan) {
      readFrom(0);
    }

    assertThat(cachedMib(0, 48)).isLessThan(8);
    assertThat(keptMib(48, 64)).isEqualTo(16);
  }

  private void replay(int fromMib, int toMib) {
    for (int offset = fromMib * BATCHES / 64; offset < toMib * BATCHES / 64; offset++) {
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

  private long keptMib(int from, int to) throws Throwable {
    long kept = 0;
    for (long mib = from; mib < to; mib++) {
      kept += KernelPages.wasKept(file, mib * MIB) ? 1 : 0;
    }
    return kept;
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
