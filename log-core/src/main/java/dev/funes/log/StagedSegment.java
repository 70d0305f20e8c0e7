package dev.funes.log;

import dev.funes.io.WriteBack;
import dev.funes.record.InvalidBatchException;
import dev.funes.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * A rewritten segment that arrives in chunks. It is invisible until {@link PartitionLog#swap}, and
 * recovery deletes its file. It keeps no file open between calls. Apply thread only.
 *
 * <p>The batch headers are indexed as they arrive, so the swap does not read the file. Record bytes
 * are verified before they are first served.
 */
public final class StagedSegment {
  private final Path file;
  private final long baseOffset;
  private final BatchWalk walk;
  private final ByteBuffer header = ByteBuffer.allocate(RecordBatch.HEADER_BYTES);
  private int sizeBytes;
  private boolean invalid;

  StagedSegment(Path directory, long baseOffset) throws IOException {
    this.file = SegmentFiles.staging(directory, baseOffset);
    this.baseOffset = baseOffset;
    this.walk = BatchWalk.empty(baseOffset);
    Files.write(file, new byte[0]);
  }

  /**
   * Appends the next bytes of the file. A chunk may start and end anywhere in a batch. Bytes that
   * are not a chain of batches are accepted, but the segment is then never {@link #isComplete
   * complete}.
   *
   * @param chunk from position to limit; not modified
   */
  public void append(ByteBuffer chunk) throws IOException {
    if (invalid || chunk.remaining() > Integer.MAX_VALUE - sizeBytes) {
      invalid = true;
      return;
    }
    int start = sizeBytes;
    ByteBuffer bytes = chunk.slice();
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      while (bytes.hasRemaining()) {
        channel.write(bytes, (long) start + bytes.position());
      }
    }
    sizeBytes += bytes.limit();
    WriteBack.request(file, start, sizeBytes);
    while (!invalid && walk.position() + header.position() < sizeBytes) {
      int at = walk.position() + header.position() - start;
      header.put(bytes.slice(at, Math.min(header.remaining(), bytes.limit() - at)));
      if (!header.hasRemaining()) {
        invalid = !addBatch();
        header.clear();
      }
    }
  }

  private boolean addBatch() {
    RecordBatch batch;
    try {
      batch = RecordBatch.headerAt(header, 0);
    } catch (InvalidBatchException e) {
      return false;
    }
    if (BatchFile.problem(batch, walk.nextOffset(), false) != null
        || batch.sizeBytes() > BatchFile.BATCH_BYTES_MAX
        || batch.sizeBytes() > Integer.MAX_VALUE - walk.position()
        || batch.lastOffset() - baseOffset > Integer.MAX_VALUE) {
      return false;
    }
    walk.add(batch);
    return true;
  }

  public long baseOffset() {
    return baseOffset;
  }

  public int sizeBytes() {
    return sizeBytes;
  }

  /** As {@link SegmentPosition#headersCrc}, for the batches so far. */
  public int headersCrc() {
    return (int) walk.headersCrc().getValue();
  }

  /** Whether it is a chain of whole batches from its base offset up to {@code toOffset}. */
  public boolean isComplete(long toOffset) {
    return !invalid
        && sizeBytes > 0
        && walk.position() == sizeBytes
        && walk.nextOffset() == toOffset;
  }

  /** Deletes the file. Does nothing after a swap, or if the partition was deleted. */
  public void discard() throws IOException {
    invalid = true;
    Files.deleteIfExists(file);
  }

  /** Gives the file its final name. The next checkpoint fsyncs it. */
  Segment install(long generation, long firstAppendMillis, long lastAppendMillis)
      throws IOException {
    Path target = file.resolveSibling(SegmentFiles.name(baseOffset, generation));
    Files.move(file, target, StandardCopyOption.ATOMIC_MOVE);
    invalid = true;
    Segment segment = Segment.unsynced(target, 0, walk, firstAppendMillis, lastAppendMillis);
    segment.seal();
    return segment;
  }
}
