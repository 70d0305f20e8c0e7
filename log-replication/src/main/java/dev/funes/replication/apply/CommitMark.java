package dev.funes.replication.apply;

import dev.funes.replication.disk.DirectoryOperations;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Raft index that is known to be committed and survives a power loss.
 *
 * <p>A rejected direct batch is overwritten by the batches after it. A leader may replicate such an
 * entry only if it knows that the entry is committed, and Raft forgets that on restart. The mark is
 * therefore fsynced before a batch can be overwritten. It may be ahead of the local Raft log: a
 * replica that lacks a committed entry cannot be elected.
 *
 * <p>The file holds the index (8 bytes, big-endian) and its CRC32C. Thread-safe.
 */
final class CommitMark {

  static final String FILE = "committed";

  private static final Logger LOG = LoggerFactory.getLogger(CommitMark.class);
  private static final long NONE = -1;
  private static final int BYTES = Long.BYTES + Integer.BYTES;

  private final Path file;
  private final AtomicLong known = new AtomicLong(NONE);
  private volatile long durable;

  private CommitMark(Path file, long durable) {
    this.file = file;
    this.durable = durable;
  }

  /** Reads the mark in a Raft group's directory. A missing or corrupt mark proves no commit. */
  static CommitMark open(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    byte[] bytes;
    try {
      bytes = Files.readAllBytes(file);
    } catch (NoSuchFileException e) {
      return new CommitMark(file, NONE);
    }
    long index = bytes.length == BYTES ? ByteBuffer.wrap(bytes).getLong() : NONE;
    if (Arrays.equals(bytes, encode(index))) {
      return new CommitMark(file, index);
    }
    LOG.warn("{} is corrupt and was deleted; it is written again when needed", file);
    Files.delete(file);
    return new CommitMark(file, NONE);
  }

  /** The fsynced index; -1 if there is none. */
  long index() {
    return durable;
  }

  /** The highest index known to be committed, fsynced or not; -1 if there is none. */
  long knownIndex() {
    return Math.max(known.get(), durable);
  }

  /** Records in memory that this index is committed. Never blocks. */
  void advance(long index) {
    known.accumulateAndGet(index, Math::max);
  }

  /** Makes sure that the fsynced index is at least this one, which must be committed. */
  void sync(long index) throws IOException {
    if (index > durable) {
      advance(index);
      sync();
    }
  }

  /** Fsyncs the highest index known to be committed, unless the file has it already. */
  synchronized void sync() throws IOException {
    long index = known.get();
    if (index <= durable) {
      return;
    }
    // Not a channel: Ratis interrupts the apply thread, which would close it.
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      out.write(encode(index));
      out.getFD().sync();
    }
    if (durable == NONE) {
      DirectoryOperations.fsyncDirectory(file.toAbsolutePath().getParent());
    }
    durable = index;
  }

  private static byte[] encode(long index) {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES).putLong(index);
    CRC32C crc = new CRC32C();
    crc.update(bytes.array(), 0, Long.BYTES);
    return bytes.putInt((int) crc.getValue()).array();
  }
}
