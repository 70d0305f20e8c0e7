package dev.funes.log;

import dev.funes.io.BufferChain;
import dev.funes.io.DirectIo;
import dev.funes.io.Directories;
import dev.funes.io.SystemCalls;
import dev.funes.io.WriteBack;
import dev.funes.io.WriteBuffer;
import dev.funes.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes batches into the segments of partitions before it is known whether they are committed, and
 * makes them durable there. Nobody sees them before {@link PartitionLog#appendWritten}. What is
 * written twice to a place is what was written last.
 *
 * <p>The files may be ahead of their {@link PartitionLog}: it may not have come to the segment yet,
 * or to the partition. One thread.
 */
public final class DirectWriter implements AutoCloseable {
  private static final int NOT_KNOWN = -1;

  /** Opened for each write, for a repair may put another file in the place of a segment's. */
  private final Map<Path, FileChannel> unforced = new LinkedHashMap<>();

  private final SegmentNames names = new SegmentNames(Directories::sync);
  private final List<Range> toEvict = new ArrayList<>();
  private @Nullable WriteBuffer buffer; // made when it is first needed
  private int blockBytes = NOT_KNOWN; // of the file system of the partitions

  private record Range(Path file, int position, int bytes) {}

  /** Whether a write to this place would overwrite earlier bytes. */
  public static boolean overwrites(Path partition, AppendPlace place) {
    Path file = SegmentFiles.log(partition, place.segment());
    synchronized (SegmentFiles.lengthLock(file)) {
      return file.toFile().length() > place.position();
    }
  }

  /**
   * Writes batches that lie back to back.
   *
   * @param partition the partition's directory; made when it is not there
   * @param batches in any pieces, each from position to limit; not changed
   * @throws IOException when the disk is full or fails
   */
  public void write(Path partition, AppendPlace place, List<ByteBuffer> batches)
      throws IOException {
    Path file = SegmentFiles.log(partition, place.segment());
    synchronized (SegmentFiles.lengthLock(file)) {
      FileChannel channel = begin(partition, place, file);
      buffer()
          .write(
              new BufferChain(batches), BufferChain.sizeBytes(batches), channel, place.position());
    }
  }

  /**
   * As {@link #write}, for batches that nobody is likely to read here. On Linux they go past the
   * page cache, or leave it once they are forced. So they have to be checked before they are read.
   */
  public void writeUncached(Path partition, AppendPlace place, List<ByteBuffer> batches)
      throws IOException {
    Path file = SegmentFiles.log(partition, place.segment());
    int bytes = BufferChain.sizeBytes(batches);
    synchronized (SegmentFiles.lengthLock(file)) {
      FileChannel channel = begin(partition, place, file);
      try (FileChannel directChannel = openDirect(file)) {
        if (directChannel == null) {
          buffer().write(new BufferChain(batches), bytes, channel, place.position());
          toEvict.add(new Range(file, place.position(), bytes));
        } else {
          writeBlocks(new BufferChain(batches), bytes, place.position(), channel, directChannel);
        }
      }
    }
  }

  /** The first and the last block are shared with other batches, and go through the page cache. */
  private void writeBlocks(
      BufferChain batches, int bytes, long position, FileChannel cached, FileChannel directChannel)
      throws IOException {
    int head = Math.min(bytes, Math.floorMod(-position, blockBytes));
    int tail = (bytes - head) % blockBytes;
    buffer().write(batches, head, cached, position);
    buffer().write(batches, bytes - head - tail, directChannel, position + head);
    buffer().write(batches, tail, cached, position + bytes - tail);
  }

  /**
   * Null where it cannot be had, or does not pay: from small pages a disk may take half as much.
   */
  private @Nullable FileChannel openDirect(Path file) {
    if (blockBytes == NOT_KNOWN) {
      blockBytes = buffer().isHugePage() ? DirectIo.blockBytes(file) : DirectIo.NO_BLOCKS;
    }
    return blockBytes == DirectIo.NO_BLOCKS ? null : DirectIo.open(file, StandardOpenOption.WRITE);
  }

  private WriteBuffer buffer() {
    if (buffer == null) {
      buffer = new WriteBuffer();
    }
    return buffer;
  }

  /** Opens a segment's file, which is forced later with its name. */
  private FileChannel begin(Path partition, AppendPlace place, Path file) throws IOException {
    FileChannel channel = open(partition, file);
    FileChannel before = unforced.put(file, channel);
    if (before != null) {
      before.close();
    }
    names.add(partition, place);
    return channel;
  }

  private static FileChannel open(Path partition, Path file) throws IOException {
    try {
      return FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
    } catch (NoSuchFileException e) {
      Files.createDirectories(partition);
      return FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
    }
  }

  /**
   * Makes durable what was written.
   *
   * @throws IOException when the disk fails; the node has to stop, for the kernel may call the next
   *     try a success
   */
  public void force() throws IOException {
    for (Map.Entry<Path, FileChannel> each : unforced.entrySet()) {
      try (FileChannel channel = each.getValue()) {
        channel.force(false);
      }
      WriteBack.requireWritten(each.getKey());
    }
    names.await();
    unforced.clear();
    SystemCalls calls = SystemCalls.linked();
    if (calls != null) {
      toEvict.forEach(each -> calls.evict(each.file, each.position, each.bytes));
    }
    toEvict.clear();
  }

  /**
   * Reads a batch back. Any thread.
   *
   * @param header of the batch, as it was written
   * @param into gets it, from its position on
   * @return false when something else lies there, or nothing
   * @throws IOException when the disk fails
   */
  public static boolean read(Path partition, AppendPlace place, RecordBatch header, ByteBuffer into)
      throws IOException {
    int start = into.position();
    ByteBuffer bytes = into.slice(start, header.sizeBytes());
    Path file = SegmentFiles.log(partition, place.segment());
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      while (bytes.hasRemaining()) {
        if (channel.read(bytes, (long) place.position() + bytes.position()) < 0) {
          return false;
        }
      }
    } catch (NoSuchFileException e) {
      return false;
    }
    bytes.flip();
    ByteBuffer written = header.bytes().limit(RecordBatch.HEADER_BYTES);
    if (bytes.slice(0, RecordBatch.HEADER_BYTES).mismatch(written) >= 0
        || !RecordBatch.at(bytes, 0).crcMatches()) {
      return false;
    }
    into.position(start + header.sizeBytes());
    return true;
  }

  /** Closes files; what was not forced may be lost. */
  @Override
  public void close() throws IOException {
    for (FileChannel channel : unforced.values()) {
      channel.close();
    }
    unforced.clear();
  }
}
