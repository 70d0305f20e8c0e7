package dev.funes.log;

import dev.funes.record.RecordBatch;
import java.nio.channels.ClosedChannelException;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Walks the batches of a segment from its start and checks that each goes on where the one before
 * ended; on the way it collects what a {@link Segment} has to know of its batches. Not thread-safe.
 */
final class BatchWalk {
  /**
   * Fields that the checksum of a batch does not cover, and that checksum itself, come first in it.
   */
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
   * A walk that has seen nothing yet.
   *
   * @param limit where the walk ends; a batch that crosses it is damage
   * @param checksums whether to read every byte and not the headers alone
   */
  BatchWalk(@Nullable BatchFile file, int limit, long baseOffset, boolean checksums) {
    this.file = file;
    this.limit = limit;
    this.baseOffset = baseOffset;
    this.nextOffset = baseOffset;
    this.checksums = checksums;
    this.gaps = new OffsetGaps(baseOffset);
  }

  /** The walk through a segment that holds nothing yet. */
  static BatchWalk ofNothing(long baseOffset) {
    return new BatchWalk(null, 0, baseOffset, false);
  }

  boolean atLimit() {
    return position == limit;
  }

  /**
   * Says what is wrong with the batch at the walk's position; null when nothing is.
   *
   * @throws ClosedChannelException when the thread was interrupted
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
   * Goes past the batch at the walk's position, in which {@link #problem} has just found none. Its
   * bytes are good until the next one is looked at, and without checksums its header is all there
   * is.
   */
  RecordBatch advance() {
    RecordBatch batch = file().batch();
    add(batch);
    return batch;
  }

  /** Goes past a batch that the caller has read and checked. Its header is enough. */
  void add(RecordBatch batch) {
    index.add((int) (batch.baseOffset() - baseOffset), position, maxTimestampMillis);
    epochs.add(batch.baseOffset(), batch.leaderEpoch());
    gaps.add(batch, batch.baseOffset());
    headersCrc.update(batch.bytes().limit(PREFIX_BYTES));
    maxTimestampMillis = Math.max(maxTimestampMillis, OffsetIndex.maxTimestamp(batch));
    position += batch.sizeBytes();
    nextOffset = batch.nextOffset();
  }

  /** Goes on to the limit, or to the first batch with a problem; says what that is. */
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

  /** Greatest timestamp of the batches passed, Long.MIN_VALUE before the first. */
  long maxTimestampMillis() {
    return maxTimestampMillis;
  }

  OffsetGaps gaps() {
    return gaps;
  }

  OffsetIndex index() {
    return index;
  }

  /** The leader epochs of the batches passed; goes on from here when batches are appended. */
  LeaderEpochs epochs() {
    return epochs;
  }

  /**
   * The checksum that {@link SegmentPosition#headersCrc} is about; goes on from here when batches
   * are appended.
   */
  CRC32C headersCrc() {
    return headersCrc;
  }
}
