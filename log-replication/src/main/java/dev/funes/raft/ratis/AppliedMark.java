package dev.funes.raft.ratis;

import dev.funes.io.Directories;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records a Raft group's applied index in a file next to its log. An entry is applied only after
 * the local fsync, so a log that ends before this index has lost acknowledged entries, even if it
 * looks intact. A restarted replica also knows that the entries up to it are committed.
 *
 * <p>The file has 8 bytes, big-endian: the index in the upper 48 bits, then the lower 16 bits of
 * its CRC32C. It is written for every entry without an fsync, so it survives a process crash. After
 * a power loss it may be as old as the last {@link #fsync}, but is never ahead of the fsynced log.
 *
 * <p>Thread-safe.
 */
public final class AppliedMark implements AutoCloseable {

  static final String FILE = "applied";

  private static final Logger LOG = LoggerFactory.getLogger(AppliedMark.class);
  private static final int CHECK_BITS = 16;
  private static final long NONE = -1;

  private final Path directory;
  private final Path path;
  // Not a FileChannel, which would close when Ratis interrupts the apply thread.
  private @Nullable RandomAccessFile file;
  private long known = NONE;
  private long fsynced = NONE;

  /**
   * @param directory the Raft group's directory, which need not exist until an entry is applied
   */
  public AppliedMark(Path directory) {
    this.directory = directory;
    this.path = directory.resolve(FILE);
  }

  /**
   * Returns the recorded index, or -1 if there is none. Deletes a corrupt mark, because the Raft
   * log may still be intact.
   *
   * @param isExpected whether to log a warning if the file is missing
   */
  public static long read(Path directory, boolean isExpected) throws IOException {
    Path path = directory.resolve(FILE);
    byte[] bytes;
    try {
      bytes = Files.readAllBytes(path);
    } catch (NoSuchFileException e) {
      if (isExpected) {
        LOG.warn("{} is missing and will be recreated with the next entry", path);
      }
      return NONE;
    }
    long index = decode(bytes);
    if (index == NONE) {
      LOG.warn("{} is corrupt and will be recreated with the next entry", path);
      Files.delete(path);
    }
    return index;
  }

  /** Returns the highest applied index, including before a restart, or -1 if it is unknown. */
  synchronized long index() throws IOException {
    return file == null ? read(directory, false) : known;
  }

  /** Records an applied index, unless a higher one is already recorded. */
  synchronized void advance(long index) throws IOException {
    RandomAccessFile open = file;
    if (open == null) {
      open = open();
      file = open;
    }
    if (index > known) {
      open.seek(0);
      open.write(encode(index));
      known = index;
    }
  }

  /** Makes the recorded index durable, if it has changed. Does not block {@link #advance}. */
  void fsync() throws IOException {
    synchronized (this) {
      if (fsynced == known) {
        return;
      }
      fsynced = known;
    }
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(false);
    } catch (NoSuchFileException e) {
      LOG.debug("{} was removed with its replica", path, e);
    }
  }

  private RandomAccessFile open() throws IOException {
    boolean isNew = !Files.exists(path);
    RandomAccessFile open = new RandomAccessFile(path.toFile(), "rw");
    boolean opened = false;
    try {
      byte[] bytes = new byte[(int) Math.min(open.length(), Long.BYTES + 1)];
      open.readFully(bytes);
      known = decode(bytes);
      if (isNew) {
        // Otherwise a power loss could leave an empty file, which would look corrupt.
        open.write(encode(0));
        open.getFD().sync();
        Directories.sync(directory);
      }
      opened = true;
      return open;
    } finally {
      if (!opened) {
        open.close();
      }
    }
  }

  /** Idempotent. */
  @Override
  public synchronized void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }

  private static byte[] encode(long index) {
    return ByteBuffer.allocate(Long.BYTES).putLong(index << CHECK_BITS | check(index)).array();
  }

  private static long decode(byte[] bytes) {
    if (bytes.length != Long.BYTES) {
      return NONE;
    }
    long value = ByteBuffer.wrap(bytes).getLong();
    long index = value >>> CHECK_BITS;
    return (value & 0xffff) == check(index) ? index : NONE;
  }

  private static long check(long index) {
    CRC32C crc = new CRC32C();
    crc.update(ByteBuffer.allocate(Long.BYTES).putLong(0, index));
    return crc.getValue() & 0xffff;
  }
}
