package dev.funes.log;

import dev.funes.record.RecordBatch;
import java.nio.channels.ClosedChannelException;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Scans a segment's batches from the start and checks that their offsets are contiguous. It also
 * builds the index and the other metadata of a {@link Segment}. Not thread-safe.
 */
final class BatchWalk {
  /** The leading bytes of a batch: the fields that its CRC does not cover, and the CRC itself. */
  static final int PREFIX_BYTES = 21;

  private final @Nullable BatchFile file; // null: there are no batches
  private final int limit;
  private final boolean checksums;
  private final CRC32C headersCrc = new CRC32C();
  private final OffsetIndex index = new OffsetIndex();
  private final LeaderEpochs epochs = new LeaderEpochs();
  private final OffsetGaps gaps;
  private final long baseOffset;
  private int position;
  private long nextOffset;
  private long maxTimestampMillis = Long.MIN_VALUE;

  /**
   * Creates a walk at position 0.
   *
   * @param limit the end position; a batch that crosses it is corrupt
   * @param checksums true to verify every byte, false to read only the headers
   */
  BatchWalk(@Nullable BatchFile file, int limit, long baseOffset, boolean checksums) {
    this.file = file;
    this.limit = limit;
    this.baseOffset = baseOffset;
    this.nextOffset = baseOffset;
    this.checksums = checksums;
    this.gaps = new OffsetGaps(baseOffset);
  }

  static BatchWalk empty(long baseOffset) {
    return new BatchWalk(null, 0, baseOffset, false);
  }

  boolean atLimit() {
    return position == limit;
  }

  /**
   * Validates the batch at the current position. Returns the problem, or null if it is valid.
   *
   * @throws ClosedChannelException if the thread was interrupted
   */
  @Nullable String problem() throws ClosedChannelException {
    return file().problem(position, limit, nextOffset, checksums);
  }

  private BatchFile file() {
    if (file == null) {
      throw new IllegalStateException("expected a segment with batches");
    }
    return file;
  }

  /**
   * Advances past the batch that {@link #problem} has just validated, and returns it. Its bytes are
   * valid until the next read. Without checksums, only its header is loaded.
   */
  RecordBatch advance() {
    RecordBatch batch = file().batch();
    add(batch);
    return batch;
  }

  /** Advances past a batch that the caller has read and validated. Only its header is needed. */
  void add(RecordBatch batch) {
    index.add((int) (batch.baseOffset() - baseOffset), position, maxTimestampMillis);
    epochs.add(batch.baseOffset(), batch.leaderEpoch());
    gaps.add(batch, batch.baseOffset());
    headersCrc.update(batch.bytes().limit(PREFIX_BYTES));
    maxTimestampMillis = Math.max(maxTimestampMillis, OffsetIndex.maxTimestamp(batch));
    position += batch.sizeBytes();
    nextOffset = batch.nextOffset();
  }

  /**
   * Advances to the limit and returns null, or to the first invalid batch and returns its problem.
   */
  @Nullable String finish() throws ClosedChannelException {
    while (!atLimit()) {
      String problem = problem();
      if (problem != null) {
        return problem;
      }
      advance();
    }
    return null;
  }

  int position() {
    return position;
  }

  long nextOffset() {
    return nextOffset;
  }

  /** Returns the largest timestamp so far, or Long.MIN_VALUE before the first batch. */
  long maxTimestampMillis() {
    return maxTimestampMillis;
  }

  OffsetGaps gaps() {
    return gaps;
  }

  OffsetIndex index() {
    return index;
  }

  /** Returns the leader epochs so far. The segment keeps updating this object on appends. */
  LeaderEpochs epochs() {
    return epochs;
  }

  /**
   * Returns the running {@link SegmentPosition#headersCrc}, which the segment updates on appends.
   */
  CRC32C headersCrc() {
    return headersCrc;
  }
}
