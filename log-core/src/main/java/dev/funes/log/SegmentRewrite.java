package dev.funes.log;

import dev.funes.io.Pace;
import dev.funes.record.InvalidBatchException;
import dev.funes.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Builds the replacement for a corrupt segment file from its intact batches and those of another
 * replica. Not thread-safe.
 */
final class SegmentRewrite implements AutoCloseable {
  private final Path path;
  private final FileChannel out;
  private final LeaderEpochs epochs;
  private final long generation;
  private int end;
  private final Pace pace;
  private final CRC32C headers = new CRC32C();

  /** Fetched batches that are not used yet. They are kept because more corruption may follow. */
  private final Deque<RecordBatch> prefetched = new ArrayDeque<>();

  private int position;
  private long offset;
  private int fetched;

  /**
   * @param path the new file
   * @param end its final length
   */
  SegmentRewrite(Path path, Segment segment, int end, Pace pace) throws IOException {
    this.path = path;
    this.epochs = segment.epochs();
    this.generation = segment.generation();
    this.end = end;
    this.pace = pace;
    this.offset = segment.baseOffset();
    this.out =
        FileChannel.open(
            path, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  Path path() {
    return path;
  }

  int position() {
    return position;
  }

  /** The offset after the last batch. */
  long offset() {
    return offset;
  }

  /** How many batches came from another replica. */
  int fetched() {
    return fetched;
  }

  /** As {@link SegmentPosition#headersCrc}. */
  int headersCrc() {
    return (int) headers.getValue();
  }

  /** Continues {@link #fill} after the segment has grown. */
  void fillTo(int newEnd, BatchFile old, BatchSource source)
      throws IOException, InterruptedException {
    end = newEnd;
    fill(old, source);
  }

  /** Copies or fetches batches up to the end position. */
  void fill(BatchFile old, BatchSource source) throws IOException, InterruptedException {
    while (position < end) {
      if (isIntact(old)) {
        add(old.batch());
      } else {
        add(fetch(source));
        fetched++;
      }
    }
  }

  private boolean isIntact(BatchFile old) throws IOException {
    return old.problem(position, end, offset, epochs) == null;
  }

  private void add(RecordBatch batch) throws IOException, InterruptedException {
    ByteBuffer bytes = batch.bytes();
    headers.update(bytes.slice(0, BatchWalk.PREFIX_BYTES));
    write(bytes, position);
    position += batch.sizeBytes();
    offset = batch.nextOffset();
    pace.spent(batch.sizeBytes());
  }

  /** Returns another replica's batch at the current offset. */
  private RecordBatch fetch(BatchSource source) throws IOException, InterruptedException {
    while (!prefetched.isEmpty() && prefetched.getFirst().baseOffset() < offset) {
      prefetched.removeFirst();
    }
    if (prefetched.isEmpty()) {
      prefetched.addAll(split(source.batchesFrom(offset, generation)));
    }
    RecordBatch batch = prefetched.removeFirst();
    String problem =
        batch.sizeBytes() > end - position
            ? "it is larger than the range to repair"
            : BatchFile.problem(batch, offset, epochs);
    if (problem != null) {
      throw new IOException(
          "the batch fetched from another replica for offset "
              + offset
              + " is invalid: "
              + problem);
    }
    return batch;
  }

  private static List<RecordBatch> split(ByteBuffer batches) throws IOException {
    String problem = "the response is empty";
    try {
      List<RecordBatch> split = RecordBatch.split(batches);
      if (!split.isEmpty()) {
        return split;
      }
    } catch (InvalidBatchException e) {
      problem = e.getMessage();
    }
    throw new IOException("another replica returned no valid batches: " + problem);
  }

  /** Copies the batches that were appended during the repair. Returns false if one is corrupt. */
  boolean addTail(FileChannel in, int newEnd) throws IOException {
    ByteBuffer tail = ByteBuffer.allocate(newEnd - position);
    while (tail.hasRemaining()) {
      if (in.read(tail, (long) position + tail.position()) < 0) {
        return false;
      }
    }
    try {
      for (RecordBatch batch : RecordBatch.split(tail.flip())) {
        if (BatchFile.problem(batch, offset, epochs) != null) {
          return false;
        }
        headers.update(batch.bytes().limit(BatchWalk.PREFIX_BYTES));
        offset = batch.nextOffset();
      }
    } catch (InvalidBatchException e) {
      return false;
    }
    write(tail, position);
    position = newEnd;
    return true;
  }

  /** Copies the bytes that a {@link DirectWriter} has written after the last batch. */
  void addUncommitted(FileChannel in) throws IOException {
    long at = position;
    while (at < in.size()) {
      long copied = in.transferTo(at, in.size() - at, out.position(at));
      if (copied == 0) {
        return;
      }
      at += copied;
    }
  }

  private void write(ByteBuffer bytes, int at) throws IOException {
    while (bytes.hasRemaining()) {
      out.write(bytes, (long) at + bytes.position());
    }
  }

  void force() throws IOException {
    out.force(true);
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
