package dev.funes.log;

import dev.funes.record.RecordBatch;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.IntPredicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A sparse index of a segment, for lookups by offset, position and timestamp. It has an entry about
 * every 4 KiB, and fewer in large segments.
 *
 * <p>An entry holds a batch's relative base offset, its position, and the largest timestamp of all
 * earlier batches. None of the three decreases. The active segment's index is in memory. A sealed
 * segment's index is a file, with its own checksum and that of the segment's headers. The file is a
 * cache: it is never fsynced, and is rebuilt if it is missing, corrupt or stale.
 *
 * <p>One thread adds; any thread may read. A reader that misses the newest entry only scans
 * further.
 */
final class OffsetIndex {
  static final int ENTRY_BYTES = 16;
  static final int INTERVAL_BYTES = 4 << 10;

  /**
   * After 1 MiB the interval grows with the position, so that thousands of active segments fit on
   * the heap. The index of 256 MiB takes 27 KiB, and a lookup scans the headers of at most 1 MiB.
   */
  private static final int INTERVAL_PARTS = 256;

  private static final int MAGIC = 0x46554e31; // "FUN1"
  private static final int FOOTER_BYTES = 28;
  private static final int POSITION = 4;
  private static final int GREATEST_BEFORE = 8;
  private static final Entries NONE = new Entries(ByteBuffer.allocate(0), 0);

  private volatile Entries entries;
  private int nextPosition; // The lowest position for the next entry. Writer only.

  OffsetIndex() {
    this(NONE);
  }

  private OffsetIndex(Entries entries) {
    this.entries = entries;
    this.nextPosition = INTERVAL_BYTES;
  }

  /** A prefix of the buffer; entries in it never change. */
  private record Entries(ByteBuffer buffer, int count) {
    int relativeOffset(int entry) {
      return buffer.getInt(entry * ENTRY_BYTES);
    }

    int position(int entry) {
      return buffer.getInt(entry * ENTRY_BYTES + POSITION);
    }

    long greatestBefore(int entry) {
      return buffer.getLong(entry * ENTRY_BYTES + GREATEST_BEFORE);
    }
  }

  /** Indexes a batch if it is far enough from the previous entry. */
  void add(int relativeOffset, int position, long greatestTimestampBefore) {
    if (position < nextPosition) {
      return;
    }
    Entries now = entries;
    ByteBuffer buffer = now.buffer;
    int at = now.count * ENTRY_BYTES;
    if (at == buffer.capacity()) {
      buffer = ByteBuffer.allocate(Math.max(4 * ENTRY_BYTES, 2 * at)).put(0, now.buffer, 0, at);
    }
    buffer.putInt(at, relativeOffset);
    buffer.putInt(at + POSITION, position);
    buffer.putLong(at + GREATEST_BEFORE, greatestTimestampBefore);
    entries = new Entries(buffer, now.count + 1); // publishes the entry
    nextPosition = position + Math.max(INTERVAL_BYTES, position / INTERVAL_PARTS);
  }

  /** The greatest timestamp that a lookup can find in a batch. It never finds a marker. */
  static long maxTimestamp(RecordBatch batch) {
    return batch.isControl() ? Long.MIN_VALUE : batch.maxTimestamp();
  }

  int count() {
    return entries.count;
  }

  /** Indexes a file's batches up to {@code end}. Returns false if it stops at a corrupt batch. */
  boolean addAll(BatchFile file, int end, long baseOffset, LeaderEpochs epochs) throws IOException {
    int position = 0;
    long offset = baseOffset;
    long greatest = Long.MIN_VALUE;
    while (position < end && file.problem(position, end, offset, epochs) == null) {
      RecordBatch batch = file.batch();
      add((int) (offset - baseOffset), position, greatest);
      greatest = Math.max(greatest, maxTimestamp(batch));
      position += batch.sizeBytes();
      offset = batch.nextOffset();
    }
    return position == end;
  }

  /** Returns the position of the last indexed batch at or before the given position, or 0. */
  int atPosition(long position) {
    return start(unitAtPosition(position));
  }

  /** The unit that holds the offset. Units are the spans between entries, the first one is 0. */
  int unitAtOffset(long relativeOffset) {
    Entries all = entries;
    return countWhere(all, entry -> all.relativeOffset(entry) <= relativeOffset);
  }

  /** The unit that holds the position. */
  int unitAtPosition(long position) {
    Entries all = entries;
    return countWhere(all, entry -> all.position(entry) <= position);
  }

  /** The last unit before which every timestamp is below the given one. */
  int unitAtTimestamp(long timestampMillis) {
    Entries all = entries;
    return countWhere(all, entry -> all.greatestBefore(entry) < timestampMillis);
  }

  /** Position of the first batch of a unit, from 0 to {@link #count}. */
  int start(int unit) {
    return unit == 0 ? 0 : entries.position(unit - 1);
  }

  /** Returns the base offset of a unit's first batch, relative to the segment. */
  int relativeOffset(int unit) {
    return unit == 0 ? 0 : entries.relativeOffset(unit - 1);
  }

  /** Counts the matching entries by binary search. They must form a prefix. */
  private static int countWhere(Entries all, IntPredicate holds) {
    int low = 0;
    int high = all.count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (holds.test(middle)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Identifies the segment that an index file belongs to, and holds its largest timestamp. */
  record Footer(int logBytes, int headersCrc, long maxTimestampMillis) {}

  /** Writes the index file, replacing any existing one. */
  void save(Path file, Footer footer) throws IOException {
    Entries all = entries;
    int bytes = all.count * ENTRY_BYTES;
    ByteBuffer buffer = ByteBuffer.allocate(bytes + FOOTER_BYTES).put(all.buffer.slice(0, bytes));
    buffer
        .putInt(MAGIC)
        .putInt(all.count)
        .putInt(footer.logBytes)
        .putInt(footer.headersCrc)
        .putLong(footer.maxTimestampMillis);
    buffer.putInt(checksum(buffer.duplicate().flip())).flip();
    Files.deleteIfExists(file);
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      while (buffer.hasRemaining()) {
        channel.write(buffer);
      }
    }
  }

  /**
   * Copies an index file into off-heap memory, so later changes of the file have no effect. Returns
   * null if it is missing, unreadable or corrupt, or does not match the segment's size and
   * checksum.
   */
  static @Nullable OffsetIndex load(Path file, Footer expected) throws IOException {
    ByteBuffer buffer = read(file);
    if (buffer == null) {
      return null;
    }
    int at = buffer.limit() - FOOTER_BYTES;
    boolean intact =
        buffer.getInt(at) == MAGIC
            && (long) buffer.getInt(at + 4) * ENTRY_BYTES == at
            && buffer.getInt(buffer.limit() - 4) == checksum(buffer.slice(0, buffer.limit() - 4));
    if (!intact
        || buffer.getInt(at + 8) != expected.logBytes
        || buffer.getInt(at + 12) != expected.headersCrc) {
      return null;
    }
    return new OffsetIndex(new Entries(buffer, buffer.getInt(at + 4)));
  }

  private static @Nullable ByteBuffer read(Path file) throws ClosedChannelException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      long size = channel.size();
      if (size < FOOTER_BYTES || size > Integer.MAX_VALUE) {
        return null;
      }
      ByteBuffer buffer = Arena.ofAuto().allocate(size, Long.BYTES).asByteBuffer();
      int count = 0;
      while (buffer.hasRemaining() && count >= 0) {
        count = channel.read(buffer);
      }
      return buffer.hasRemaining() ? null : buffer.flip();
    } catch (ClosedChannelException e) {
      throw e; // An interrupt does not mean that the file is corrupt.
    } catch (IOException e) {
      return null;
    }
  }

  private static int checksum(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
