package dev.funes.log;

import dev.funes.io.DirectIo;
import dev.funes.record.InvalidBatchException;
import dev.funes.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Reads and validates the batches of a segment file. It uses read calls, so a truncated or
 * unreadable file is reported as a problem. With a mapping, it would cause a memory fault that
 * stops the process. Not thread-safe.
 */
final class BatchFile implements AutoCloseable {
  /**
   * A greater length is corrupt and must not be allocated. It exceeds what nodes accept, because
   * compaction may compress a record less well than its producer.
   */
  static final int BATCH_BYTES_MAX = RecordBatch.BYTES_MAX * 5 / 4;

  /** The JDK reads into a heap buffer through a direct one, which each thread keeps. */
  private static final int READ_BYTES_MAX = 1 << 20;

  private static final int WINDOW_BYTES = 256 << 10;
  private static final int HEADERS_WINDOW_BYTES = 16 << 10;
  private static final int UNALIGNED = 1;
  private static final int MAGIC = 2;

  private final Path file;
  private final @Nullable FileChannel channel; // null if the file is missing
  private final int blockBytes;
  private ByteBuffer window = ByteBuffer.allocate(0);
  private long windowStart;
  private @Nullable RecordBatch batch;

  private BatchFile(Path file, @Nullable FileChannel channel, int blockBytes) {
    this.file = file;
    this.channel = channel;
    this.blockBytes = blockBytes;
  }

  /** Opens the file through the page cache. If it is missing, every batch reports that problem. */
  static BatchFile open(Path file) throws IOException {
    try {
      return new BatchFile(file, FileChannel.open(file, StandardOpenOption.READ), UNALIGNED);
    } catch (NoSuchFileException e) {
      return new BatchFile(file, null, UNALIGNED);
    }
  }

  /**
   * Opens the file with direct I/O if the file system supports it. The page cache can hide
   * corruption on disk for weeks, and a scan should not evict pages that readers need.
   */
  static BatchFile openDirect(Path file) throws IOException {
    int blockBytes = DirectIo.blockBytes(file);
    FileChannel channel =
        blockBytes == DirectIo.NO_BLOCKS ? null : DirectIo.open(file, StandardOpenOption.READ);
    return channel == null ? open(file) : new BatchFile(file, channel, blockBytes);
  }

  /**
   * Returns the file's size in bytes, capped at {@code max}.
   *
   * @throws NoSuchFileException if the file is missing
   */
  int size(int max) throws IOException {
    if (channel == null) {
      throw new NoSuchFileException(file.toString());
    }
    return (int) Math.min(max, channel.size());
  }

  /**
   * Validates the batch at a position. Returns the problem, or null if the batch is valid and
   * available from {@link #batch}.
   *
   * @param limit the position at which the batches end
   * @throws ClosedChannelException if the thread was interrupted
   */
  @Nullable String problem(int position, int limit, long expectedOffset, LeaderEpochs epochs)
      throws ClosedChannelException {
    String problem = problem(position, limit, expectedOffset, true);
    return problem != null ? problem : epochProblem(batch(), expectedOffset, epochs);
  }

  /**
   * Validates the batch at a position, except for its leader epoch.
   *
   * @param verifyCrc false to read only the header, which is then all that {@link #batch} holds
   */
  @Nullable String problem(int position, int limit, long expectedOffset, boolean verifyCrc)
      throws ClosedChannelException {
    batch = null;
    if (limit - position < RecordBatch.HEADER_BYTES) {
      return "incomplete batch: only " + (limit - position) + " bytes remain";
    }
    int windowBytes = Math.min(limit - position, verifyCrc ? WINDOW_BYTES : HEADERS_WINDOW_BYTES);
    String problem = load(position, RecordBatch.HEADER_BYTES, windowBytes);
    if (problem != null) {
      return problem;
    }
    int size;
    try {
      size = RecordBatch.sizeBytesAt(window, (int) (position - windowStart));
    } catch (InvalidBatchException e) {
      return e.getMessage();
    }
    if (size > Math.min(limit - position, BATCH_BYTES_MAX)) {
      return "the batch header declares "
          + size
          + " bytes, but the remaining length is "
          + (limit - position);
    }
    problem = verifyCrc ? load(position, size, windowBytes) : null;
    if (problem != null) {
      return problem;
    }
    int at = (int) (position - windowStart);
    RecordBatch found = verifyCrc ? RecordBatch.at(window, at) : RecordBatch.headerAt(window, at);
    problem = problem(found, expectedOffset, verifyCrc);
    batch = problem == null ? found : null;
    return problem;
  }

  /** Validates a fully loaded batch. Returns the problem, or null if it is valid. */
  static @Nullable String problem(RecordBatch found, long expectedOffset, LeaderEpochs epochs) {
    String problem = problem(found, expectedOffset, true);
    return problem != null ? problem : epochProblem(found, expectedOffset, epochs);
  }

  private static @Nullable String epochProblem(
      RecordBatch found, long expectedOffset, LeaderEpochs epochs) {
    int expected = epochs.at(expectedOffset);
    return found.leaderEpoch() == expected
        ? null
        : "expected leader epoch " + expected + ", was " + found.leaderEpoch();
  }

  static @Nullable String problem(RecordBatch found, long expectedOffset, boolean verifyCrc) {
    if (found.baseOffset() != expectedOffset) {
      return "expected base offset " + expectedOffset + ", was " + found.baseOffset();
    }
    if (found.magic() != MAGIC) {
      return "expected magic " + MAGIC + ", was " + found.magic();
    }
    if (found.lastOffsetDelta() < 0) {
      return "expected a last offset delta from 0, was " + found.lastOffsetDelta();
    }
    if (verifyCrc && !found.crcMatches()) {
      return "batch checksum mismatch";
    }
    return null;
  }

  /** Whether all bytes between two positions can be read and are zero. */
  boolean isZero(int from, int to) throws ClosedChannelException {
    int position = from;
    while (position < to) {
      int bytes = Math.min(to - position, WINDOW_BYTES);
      if (load(position, bytes, bytes) != null) {
        return false;
      }
      ByteBuffer loaded = window.slice((int) (position - windowStart), bytes);
      if (loaded.mismatch(ByteBuffer.allocate(bytes)) >= 0) {
        return false;
      }
      position += bytes;
    }
    return true;
  }

  /** Returns the batch that was just validated. Its bytes are valid until the next read. */
  RecordBatch batch() {
    if (batch == null) {
      throw new IllegalStateException("expected a batch without a problem");
    }
    return batch;
  }

  private @Nullable String load(int position, int bytes, int windowBytes)
      throws ClosedChannelException {
    if (channel == null) {
      return "the file is missing";
    }
    if (position >= windowStart && position + (long) bytes <= windowStart + window.limit()) {
      return null;
    }
    long start = (long) position / blockBytes * blockBytes;
    long least = position - start + bytes;
    long most = Math.max(position - start + windowBytes, least);
    IOException failure = null;
    try {
      read(channel, start, most);
    } catch (ClosedChannelException e) {
      throw e;
    } catch (IOException e) {
      failure = e;
    }
    if (failure != null && least < most) {
      failure = null;
      try {
        read(channel, start, least); // The unreadable range may be after the batch.
      } catch (ClosedChannelException e) {
        throw e;
      } catch (IOException e) {
        failure = e;
      }
    }
    if (failure != null) {
      window.clear().limit(0);
      return "read failed: " + failure.getMessage();
    }
    long end = windowStart + window.limit();
    return position + (long) bytes <= end ? null : "the file ends at byte " + end;
  }

  private void read(FileChannel from, long start, long bytes) throws IOException {
    int size = (int) ((bytes + blockBytes - 1) / blockBytes * blockBytes);
    if (window.capacity() < size) {
      window =
          blockBytes == UNALIGNED
              ? ByteBuffer.allocate(size)
              : ByteBuffer.allocateDirect(size + blockBytes).alignedSlice(blockBytes);
    }
    window.clear();
    windowStart = start;
    while (window.position() < size) {
      window.limit(window.isDirect() ? size : Math.min(size, window.position() + READ_BYTES_MAX));
      int count = from.read(window, start + window.position());
      if (count < 0 || window.position() % blockBytes != 0) {
        break; // The end of the file.
      }
    }
    window.flip();
  }

  @Override
  public void close() throws IOException {
    if (channel != null) {
      channel.close();
    }
  }
}
