package dev.funes.replication.compaction;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.funes.record.Filler;
import dev.funes.record.RecordBatch;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A rewritten segment in a temporary file on the leader. It is complete before its first chunk is
 * proposed, which keeps the pause of checkpoints short. Not thread-safe.
 */
final class RewriteFile implements AutoCloseable {
  private final FileChannel channel;
  private final ByteBuffer buffer = ByteBuffer.allocate(64 << 10);
  private final CRC32C crc = new CRC32C();
  private long nextOffset; // after the last batch that was written
  private long coveredOffset; // the offsets from nextOffset up to here need a filler
  private int gapEpoch;
  private int sizeBytes;

  RewriteFile(Path file, long baseOffset) throws IOException {
    this.channel = FileChannel.open(file, CREATE, TRUNCATE_EXISTING, READ, WRITE, DELETE_ON_CLOSE);
    this.nextOffset = baseOffset;
    this.coveredOffset = baseOffset;
  }

  /**
   * Adds what remains of the next source batch. One filler covers each run of removed offsets.
   *
   * @param survivors consecutive batches from the base offset of the source
   */
  void add(RecordBatch source, List<RecordBatch> survivors) throws IOException {
    if (source.baseOffset() != coveredOffset) {
      throw PassStopped.cancelled("the segments were replaced during the pass");
    }
    for (RecordBatch batch : survivors) {
      fillGap();
      write(batch.bytes());
      nextOffset = batch.nextOffset();
      coveredOffset = nextOffset;
    }
    if (coveredOffset == nextOffset) {
      gapEpoch = source.leaderEpoch();
    }
    coveredOffset = source.nextOffset();
  }

  /** Ends the segment. Call it before {@link #read} and {@link #crc}. */
  void finish() throws IOException {
    fillGap();
    flush();
  }

  private void fillGap() throws IOException {
    while (coveredOffset > nextOffset) {
      long end = Math.min(coveredOffset, nextOffset + Integer.MAX_VALUE);
      write(Filler.of(nextOffset, end, gapEpoch));
      nextOffset = end;
    }
  }

  private void write(ByteBuffer batch) throws IOException {
    if (batch.remaining() > Integer.MAX_VALUE - sizeBytes) {
      throw PassStopped.failed("a rewritten segment would exceed 2 GiB");
    }
    sizeBytes += batch.remaining();
    crc.update(batch.duplicate());
    while (batch.hasRemaining()) {
      int count = Math.min(batch.remaining(), buffer.remaining());
      buffer.put(batch.slice(batch.position(), count));
      batch.position(batch.position() + count);
      if (!buffer.hasRemaining()) {
        flush();
      }
    }
  }

  private void flush() throws IOException {
    buffer.flip();
    while (buffer.hasRemaining()) {
      channel.write(buffer);
    }
    buffer.clear();
  }

  int sizeBytes() {
    return sizeBytes;
  }

  /** The CRC-32C of the bytes as they were added, so that apply notices a corrupt file. */
  int crc() {
    return (int) crc.getValue();
  }

  /** Returns a new buffer with the bytes from a position on. */
  ByteBuffer read(int position, int bytesMax) throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(Math.min(bytesMax, sizeBytes - position));
    while (chunk.hasRemaining()) {
      if (channel.read(chunk, (long) position + chunk.position()) < 0) {
        throw new EOFException("the temporary file of a rewrite is truncated");
      }
    }
    return chunk.flip();
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
