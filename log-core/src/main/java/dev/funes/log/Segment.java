package dev.funes.log;

import dev.funes.concurrent.ReadPool;
import dev.funes.io.Directories;
import dev.funes.io.WriteBack;
import dev.funes.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One memory-mapped file of consecutive record batches.
 *
 * <p>Batches are written through a file channel and read through the mapping; both use the same
 * page cache. Writing through the mapping would fault in each page first, and a full disk would
 * cause a bus error. A channel writes a batch in one call, and fails with an IOException.
 *
 * <p>One thread appends and seals. Any thread may read below the position that {@link PartitionLog}
 * has published, where bytes never change. After the segment is closed, readers fail with an
 * IllegalStateException and never crash the JVM.
 */
final class Segment {
  private static final Logger LOG = LoggerFactory.getLogger(Segment.class);

  /** Idle rounds before the file is unmapped. This is longer than any reader holds a slice. */
  private static final int UNREAD_ROUNDS_MIN = 30;

  private final Path file;
  private final long baseOffset;
  private final long generation;
  private final SegmentMapping mapping;
  private final CRC32C headersCrc;
  private final LeaderEpochs epochs;
  private final OffsetGaps gaps;
  private final CheckMarks marks;

  /** The index of an active segment. Null once it is sealed and the index is in a file. */
  private volatile @Nullable OffsetIndex index;

  /** The index loaded from the file. Empty until it is needed, and while the segment is idle. */
  private final CachedIndex loadedIndex = new CachedIndex();

  // Updated together with headersCrc, under the mapping's lock.
  private int position; // Invariant: the bytes below it are complete batches.
  private long maxTimestampMillis;
  private long firstAppendMillis;
  private long lastAppendMillis; // Other threads may read a stale value.
  private volatile int fsyncedBytes;
  private int writeBackPosition; // Write-back was requested or done up to here.
  private int unreadRounds; // Under the lock of RecentSegments.

  private Segment(Path file, int capacityBytes, boolean growing, BatchWalk found) {
    this.file = file;
    this.baseOffset = SegmentFiles.baseOffset(file);
    this.generation = SegmentFiles.generation(file);
    this.mapping = new SegmentMapping(file, capacityBytes, growing);
    this.headersCrc = found.headersCrc();
    this.epochs = found.epochs();
    this.gaps = found.gaps();
    this.marks = new CheckMarks(found.position() == 0 ? -1 : found.index().count());
    this.index = found.index();
    this.position = found.position();
    this.maxTimestampMillis = found.maxTimestampMillis();
    this.fsyncedBytes = found.position();
    this.writeBackPosition = found.position();
  }

  /**
   * Creates a segment with capacity for at least {@code bytesNeeded}. The file may already exist
   * and hold batches from a {@link DirectWriter}.
   */
  static Segment create(Path file, int segmentBytes, int bytesNeeded, long nowMillis)
      throws IOException {
    try {
      // Only Windows must be asked for a sparse file.
      Files.newByteChannel(
              file,
              StandardOpenOption.CREATE_NEW,
              StandardOpenOption.WRITE,
              StandardOpenOption.SPARSE)
          .close();
    } catch (FileAlreadyExistsException _) {
      // A DirectWriter can create it at any moment, so checking first would be a race.
    }
    BatchWalk walk = BatchWalk.empty(SegmentFiles.baseOffset(file));
    return unsynced(file, Math.max(segmentBytes, bytesNeeded), walk, nowMillis, nowMillis);
  }

  /**
   * A segment whose file has the batches of the walk, which are not fsynced yet.
   *
   * @param segmentBytes the size that appends may reach; 0 if it gets none
   */
  static Segment unsynced(
      Path file, int segmentBytes, BatchWalk found, long firstAppendMillis, long lastAppendMillis) {
    Segment segment =
        new Segment(file, Math.max(segmentBytes, found.position()), segmentBytes > 0, found);
    segment.firstAppendMillis = firstAppendMillis;
    segment.lastAppendMillis = lastAppendMillis;
    segment.fsyncedBytes = 0;
    return segment;
  }

  /** Opens the last segment of a restored log. Appends continue where the walk ended. */
  static Segment reopen(Path file, int segmentBytes, SegmentPosition recorded, BatchWalk found) {
    return new Segment(file, Math.max(segmentBytes, found.position()), true, found)
        .restored(recorded);
  }

  /** Opens a sealed segment of a restored log. */
  static Segment openSealed(Path file, SegmentPosition recorded, BatchWalk found)
      throws IOException {
    Segment segment = new Segment(file, found.position(), false, found).restored(recorded);
    if (!Files.exists(SegmentFiles.indexOf(file))) {
      found.index().save(SegmentFiles.indexOf(file), segment.indexFooter());
    }
    segment.index = null;
    return segment;
  }

  private Segment restored(SegmentPosition recorded) {
    firstAppendMillis = recorded.firstAppendMillis();
    lastAppendMillis = recorded.lastAppendMillis();
    return this;
  }

  /**
   * Returns true if the batch must go to a new segment. The result must be the same on every
   * replica and after a restart, because a {@link DirectWriter} writes at the leader's positions.
   */
  boolean isFull(LogSettings limits, int at, int batchBytes, long lastOffset, long nowMillis) {
    long end = (long) at + batchBytes;
    return isRewritten()
        || end > limits.segmentBytes()
        || lastOffset - baseOffset > Integer.MAX_VALUE
        || isOlderThan(limits.segmentMillis(), nowMillis);
  }

  /** Makes room for batches up to a position, whatever the size limit. */
  void cover(int end) {
    mapping.cover(end);
  }

  boolean isSealed() {
    return index == null;
  }

  /** Raises the segment's maximum size. */
  void grow(int segmentBytes) {
    mapping.grow(segmentBytes);
  }

  private boolean isOlderThan(long ageMillis, long nowMillis) {
    return nowMillis - firstAppendMillis >= ageMillis;
  }

  /**
   * Writes a batch with the given base offset and leader epoch. The batch must fit.
   *
   * @throws IOException if the disk is full or fails, which leaves the segment unchanged
   */
  void append(
      ByteBuffer batch,
      RecordBatch header,
      long offset,
      int leaderEpoch,
      long nowMillis,
      OpenFiles files,
      BatchWriter writer)
      throws IOException {
    int size = batch.remaining();
    OffsetIndex growing = Objects.requireNonNull(index, "expected a segment that is not sealed");
    ByteBuffer stamped = header.stampedHeader(offset, leaderEpoch);
    ByteBuffer records =
        batch.slice(batch.position() + RecordBatch.HEADER_BYTES, size - RecordBatch.HEADER_BYTES);
    synchronized (mapping) {
      int at = position;
      FileChannel out = files.of(this).position(at);
      try {
        writer.write(out, new ByteBuffer[] {stamped, records});
      } catch (IOException e) {
        out.position(at);
        throw e;
      }
      epochs.add(offset, leaderEpoch); // First, because validating the batch needs it.
      growing.add((int) (offset - baseOffset), at, maxTimestampMillis);
      gaps.add(header, offset);
      headersCrc.update(stamped.rewind().limit(BatchWalk.PREFIX_BYTES));
      position = at + size;
    }
    marks.written(growing.count());
    maxTimestampMillis = Math.max(maxTimestampMillis, OffsetIndex.maxTimestamp(header));
    lastAppendMillis = Math.max(lastAppendMillis, nowMillis);
    writeBack(WriteBack.CHUNK_BYTES);
  }

  /** As {@link PartitionLog#appendWritten}, at the segment's end. */
  void appendWritten(RecordBatch header, long nowMillis, boolean isVerified) {
    OffsetIndex growing = Objects.requireNonNull(index, "expected a segment that is not sealed");
    synchronized (mapping) {
      writeBack(1); // For earlier appends; this batch is already on disk.
      epochs.add(header.baseOffset(), header.leaderEpoch());
      growing.add((int) (header.baseOffset() - baseOffset), position, maxTimestampMillis);
      gaps.add(header, header.baseOffset());
      headersCrc.update(header.bytes().limit(BatchWalk.PREFIX_BYTES));
      position += header.sizeBytes();
      writeBackPosition = position;
      mapping.cover(position); // The position is committed, even beyond the size limit.
    }
    if (isVerified) {
      marks.written(growing.count());
    } else {
      marks.invalidate(growing.count());
    }
    maxTimestampMillis = Math.max(maxTimestampMillis, OffsetIndex.maxTimestamp(header));
    lastAppendMillis = Math.max(lastAppendMillis, nowMillis);
  }

  /** Requests write-back once at least {@code bytesMin} are pending. Apply thread only. */
  private void writeBack(int bytesMin) {
    if (position - writeBackPosition >= bytesMin) {
      WriteBack.request(file, writeBackPosition, position);
      writeBackPosition = position;
    }
  }

  /**
   * Ends appends and moves the index from memory to its file. Does not truncate the segment: a
   * {@link DirectWriter} may have written batches after its end that must be copied to the next
   * one.
   */
  void seal() throws IOException {
    OffsetIndex grown = index;
    if (grown == null) {
      return;
    }
    writeBack(1);
    grown.save(SegmentFiles.indexOf(file), indexFooter());
    index = null;
  }

  private OffsetIndex.Footer indexFooter() {
    return new OffsetIndex.Footer(position, (int) headersCrc.getValue(), maxTimestampMillis);
  }

  /** Fsyncs the bytes below a published position, unless the segment is closed. */
  void force(int end) throws IOException {
    if (unsyncedBytes(end) == 0 || mapping.isClosed()) {
      return;
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.force(false);
      requireWritten();
    } catch (IOException e) {
      throw new IOException(file + ": writeback failed", e);
    }
    markFsynced(end);
  }

  /** Throws if write-back of the file has failed, also under its name before a swap. */
  void requireWritten() throws IOException {
    WriteBack.requireWritten(file);
    if (isRewritten()) {
      WriteBack.requireWritten(SegmentFiles.stagingOf(file));
    }
  }

  int unsyncedBytes(int end) {
    return Math.max(0, end - fsyncedBytes);
  }

  /** Records that the bytes below a published position are durable. */
  void markFsynced(int end) {
    fsyncedBytes = Math.max(fsyncedBytes, end);
  }

  /**
   * Removes the pages from the process if they were read since the last call. Each call, made every
   * few seconds, counts as one round. Returns true if the segment is idle.
   */
  boolean unload() {
    unreadRounds = mapping.unloadWhenRead(position) ? 0 : unreadRounds + 1;
    if (unreadRounds == UNREAD_ROUNDS_MIN) {
      loadedIndex.clear();
      marks.clear();
    }
    return unreadRounds >= UNREAD_ROUNDS_MIN;
  }

  /** Unmaps an idle segment. Returns false if a mapping is still in use. */
  boolean release() {
    unreadRounds = 0;
    var _ = mapping.release();
    return !mapping.isReleasable();
  }

  boolean isMapped() {
    return mapping.isMapped();
  }

  /** Returns false if a reader is using the mapping in an I/O call; the caller must retry. */
  boolean close() {
    loadedIndex.clear();
    return mapping.close();
  }

  /** Removes the files of a closed segment. */
  void deleteFiles() throws IOException {
    GradualDeletion.delete(file);
  }

  SegmentPosition recorded() {
    return new SegmentPosition(
        baseOffset,
        position,
        (int) headersCrc.getValue(),
        firstAppendMillis,
        lastAppendMillis,
        generation);
  }

  Path file() {
    return file;
  }

  long baseOffset() {
    return baseOffset;
  }

  long generation() {
    return generation;
  }

  /** Whether a swap installed it. Nothing is appended to such a segment. */
  boolean isRewritten() {
    return generation != 0;
  }

  OffsetGaps gaps() {
    return gaps;
  }

  long firstAppendMillis() {
    return firstAppendMillis;
  }

  int position() {
    return position;
  }

  long maxTimestampMillis() {
    return maxTimestampMillis;
  }

  long lastAppendMillis() {
    return lastAppendMillis;
  }

  LeaderEpochs epochs() {
    return epochs;
  }

  SegmentMapping mapping() {
    return mapping;
  }

  CheckMarks marks() {
    return marks;
  }

  /** Opens the file for verification. Throws IllegalStateException if the segment is closed. */
  BatchFile openToCheck() throws IOException {
    BatchFile opened = BatchFile.open(file);
    if (mapping.isClosed()) {
      opened.close(); // It may be missing because it was deleted.
      throw new IllegalStateException(file + " is closed");
    }
    return opened;
  }

  boolean isClosed() {
    return mapping.isClosed();
  }

  /**
   * Returns the index, loading or rebuilding it if necessary. An index that is rebuilt from a
   * corrupt segment ends at the corruption. Throws UncheckedIOException if the files cannot be
   * read.
   */
  OffsetIndex index() {
    OffsetIndex growing = index;
    OffsetIndex known = growing != null ? growing : loadedIndex.get();
    return known != null ? known : ReadPool.mayWait(this::loadIndex);
  }

  private OffsetIndex loadIndex() {
    try {
      synchronized (mapping) {
        OffsetIndex loaded = loadedIndex.get();
        if (loaded == null) {
          loaded = OffsetIndex.load(SegmentFiles.indexOf(file), indexFooter());
          loaded = loaded != null ? loaded : rebuiltIndex();
          loadedIndex.set(loaded);
        }
        return loaded;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Rebuilds a sealed segment's index file if it is missing or corrupt. Returns true if it did. */
  boolean repairIndex() throws IOException {
    synchronized (mapping) {
      if (index != null
          || mapping.isClosed()
          || OffsetIndex.load(SegmentFiles.indexOf(file), indexFooter()) != null) {
        return false;
      }
      rebuiltIndex();
      return true;
    }
  }

  private OffsetIndex rebuiltIndex() throws IOException {
    try (BatchFile batches = openToCheck()) {
      OffsetIndex rebuilt = new OffsetIndex();
      if (rebuilt.addAll(batches, position, baseOffset, epochs)) {
        rebuilt.save(SegmentFiles.indexOf(file), indexFooter());
        LOG.warn("rebuilding the missing or corrupt index of {}", file);
      }
      return rebuilt;
    }
  }

  /**
   * Durably replaces the segment's file with a repaired copy. First copies the batches that were
   * appended during the repair, which blocks further appends.
   *
   * @return false if the segment was closed or the copy has different batches
   * @throws UncheckedIOException if an fsync fails, after which the node must stop
   */
  boolean replaceFile(SegmentRewrite rewrite, OpenFiles files) throws IOException {
    synchronized (mapping) {
      if (mapping.isClosed()
          || (position > rewrite.position() && !rewrite.addTail(files.of(this), position))
          || rewrite.headersCrc() != (int) headersCrc.getValue()) {
        return false;
      }
      synchronized (SegmentFiles.lengthLock(file)) {
        rewrite.addUncommitted(files.of(this));
        install(rewrite);
      }
      files.close(this);
      mapping.fileChanged();
      loadedIndex.clear();
      marks.clear();
      return true;
    }
  }

  private void install(SegmentRewrite rewrite) {
    try {
      rewrite.force();
      Files.move(rewrite.path(), file, StandardCopyOption.ATOMIC_MOVE);
      Path directory = file.toAbsolutePath().getParent();
      if (directory != null) {
        Directories.sync(directory);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(file + " could not be replaced durably", e);
    }
  }

  /**
   * Returns the mapping, which may be read only below a published position. Throws
   * UncheckedIOException if the file cannot be mapped.
   */
  ByteBuffer bytes() {
    try {
      return mapping.mapped().bytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
