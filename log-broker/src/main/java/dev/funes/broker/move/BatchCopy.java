package dev.funes.broker.move;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.log.PartitionLog;
import dev.funes.log.PartitionLog.Fetch;
import dev.funes.log.SegmentInfo;
import dev.funes.log.SegmentOrigin;
import dev.funes.replication.command.MoveCommand.CopyBatches;
import dev.funes.replication.command.MoveCommand.CopyPart;
import dev.funes.replication.scrub.Scrubber;
import java.nio.ByteBuffer;
import java.util.List;

/** Sends the local batches of a partition to its copy, in order. One thread uses it. */
final class BatchCopy {
  private static final int PART_BYTES = 1 << 20;

  private final PartitionLog log;
  private final CopyTarget target;
  private final Scrubber scrubber;
  private final MoveProgress progress;
  private long offset;
  private long remainingBytes;

  /**
   * @param offset where the copy ends
   */
  BatchCopy(
      PartitionLog log, CopyTarget target, Scrubber scrubber, MoveProgress progress, long offset) {
    this.log = log;
    this.target = target;
    this.scrubber = scrubber;
    this.progress = progress;
    this.offset = offset;
    this.remainingBytes = bytesFrom(log.segments(), offset);
  }

  /** Copies until a chunk has reached the end that the log had when the chunk was read. */
  void catchUp() throws InterruptedException {
    long endOffset = log.endOffset();
    while (offset < endOffset) {
      endOffset = log.endOffset();
      send(read());
    }
  }

  private Fetch.Batches read() {
    return switch (log.stored(offset, target.chunkBytes())) {
      case Fetch.Batches batches -> batches;
      case Fetch.Corrupt(var corruption) -> {
        scrubber.suspect(target.partition(), log, corruption.offset());
        throw new BrokerException(BrokerErrors.corrupt(corruption));
      }
      default -> throw passed();
    };
  }

  private void send(Fetch.Batches read) throws InterruptedException {
    List<SegmentInfo> segments = log.segments();
    SegmentInfo segment =
        segments.stream()
            .filter(each -> each.baseOffset() <= offset && offset < each.nextOffset())
            .findAny()
            .orElseThrow(BatchCopy::passed);
    int size = read.bytes().remaining();
    long remaining = bytesFrom(segments, segment.baseOffset()) - read.location().position() - size;
    boolean inParts = size > PART_BYTES;
    for (int at = 0; inParts && at < size; at += PART_BYTES) {
      ByteBuffer part = read.bytes().slice(at, Math.min(PART_BYTES, size - at));
      var _ =
          target.send(
              new CopyPart(target.partition(), target.attempt(), at, part), remaining + size);
    }
    var _ =
        target.send(
            new CopyBatches(
                target.partition(),
                target.attempt(),
                SegmentOrigin.of(segment),
                segments.getFirst().baseOffset(),
                inParts ? size : 0,
                inParts ? ByteBuffer.allocate(0) : read.bytes()),
            remaining + size);
    offset = read.nextOffset();
    progress.copied(size, remaining, log.sizeBytes());
    // What was appended meanwhile is free, so that the copy catches up at any rate of writes.
    long gained = Math.clamp(remainingBytes - remaining, 0, size);
    remainingBytes = remaining;
    target.pace(gained);
  }

  /** The size of the segment that holds the offset, and of the later ones. */
  private static long bytesFrom(List<SegmentInfo> segments, long offset) {
    return segments.stream()
        .filter(each -> each.nextOffset() > offset)
        .mapToLong(SegmentInfo::sizeBytes)
        .sum();
  }

  private static BrokerException passed() {
    return MoveCalls.failure("the partition was trimmed beyond the end of its copy");
  }
}
