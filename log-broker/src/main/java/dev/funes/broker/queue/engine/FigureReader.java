package dev.funes.broker.queue.engine;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.Isolation;
import dev.funes.broker.queue.engine.log.ReplicaLog;
import dev.funes.broker.queue.engine.partition.QueuePartitionFigures;
import dev.funes.broker.queue.engine.rows.DropReason;
import dev.funes.broker.queue.engine.rows.QueueProgress;
import dev.funes.broker.routing.IsolatedLog;
import dev.funes.broker.routing.RecordCounts;
import dev.funes.cluster.PartitionId;
import dev.funes.log.CorruptSegmentException;
import dev.funes.log.LogSegments;
import dev.funes.log.PartitionLog;
import dev.funes.log.PartitionTier;
import dev.funes.log.RemoteSegment;
import dev.funes.log.SegmentInfo;
import dev.funes.log.UnmappedRead;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueFigures;
import dev.funes.proto.v1.QueuePartition;
import dev.funes.record.InvalidBatchException;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.remote.NotCachedException;
import dev.funes.replication.remote.RemoteReadException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Completes the figures of a queue's partitions from the current log. Its cost does not depend on
 * the backlog: it reads a batch only when the oldest record has changed. Thread-safe.
 */
final class FigureReader {
  /** The timestamp of the first record at or after an offset. */
  private record Oldest(long offset, long timestampMillis) {}

  private final EngineContext context;
  private final DataGroup group;
  private final long topicId;
  private final boolean isStream;
  private final Map<Integer, Oldest> oldest = new ConcurrentHashMap<>(1);

  FigureReader(EngineContext context, DataGroup group, Queue queue) {
    this.context = context;
    this.group = group;
    this.topicId = queue.getTopicId();
    this.isStream = queue.getSettings().hasStream();
  }

  long ready(List<QueuePartitionFigures> partitions) {
    return partitions.stream().mapToLong(each -> read(each).getFigures().getReady()).sum();
  }

  QueuePartition.Builder read(QueuePartitionFigures snapshot) {
    QueueProgress progress = snapshot.progress();
    QueueFigures.Builder figures =
        QueueFigures.newBuilder()
            .setReady(snapshot.readyBehind())
            .setReadyBytes(snapshot.readyBytes())
            .setLeased(snapshot.leased())
            .setDelayed(snapshot.delayed())
            .setDead(progress.dead())
            .setDeliveredTotal(progress.deliveredTotal())
            .setAckedTotal(progress.ackedTotal())
            .setDeadTotal(progress.deadTotal())
            .setLostTotal(progress.lostTotal());
    progress.dropped().forEach((reason, count) -> figures.putDroppedTotal(reason.label(), count));
    QueuePartition.Builder partition =
        QueuePartition.newBuilder()
            .setPartition(snapshot.partition())
            .setLeaderNodeId(context.replica().self().value())
            .setNextOffset(snapshot.firstUnread())
            .setStartOffset(snapshot.startOffset())
            .setForwardingProblem(snapshot.forwardingProblem());
    PartitionId id = new PartitionId(topicId, snapshot.partition());
    PartitionLog log = group.log(id);
    if (log == null && group.moves().isClosed(id)) {
      return partition.setError(
          dev.funes.proto.v1.Error.newBuilder()
              .setCode(dev.funes.proto.v1.ErrorCode.UNAVAILABLE)
              .setMessage(BrokerErrors.PARTITION_MOVING.message()));
    }
    if (log != null) {
      IsolatedLog isolated =
          IsolatedLog.of(context.replica(), group, id, log, Isolation.READ_COMMITTED);
      long start = log.logStartOffset();
      long from =
          Math.max(
              start,
              // The end is read first, so that a concurrent append is not mistaken for an open
              // transaction.
              progress.next());
      long end = log.endOffset();
      long stable = Math.max(from, isolated.end());
      long scanned = Math.clamp(progress.next() - start, 0, snapshot.scanned());
      long unread = scanned + ReplicaLog.count(isolated, from, stable);
      long behind = stable < end ? RecordCounts.stored(log, stable, end) : 0;
      // Where the purged records lie is not known. They were all behind a transaction at first.
      unread = Math.clamp(unread + behind - snapshot.purgedAhead(), 0, unread);
      behind = Math.max(0, behind - snapshot.purgedAhead());
      // A trim causes no step. The next one will count the same loss.
      long trimmed =
          snapshot.offsetGaps().used(progress.next(), start) + snapshot.scanned() - scanned;
      if (trimmed > 0) {
        figures
            .setLostTotal(progress.lostTotal() + trimmed)
            .putDroppedTotal(
                DropReason.REMOVED.label(),
                progress.dropped().getOrDefault(DropReason.REMOVED, 0L) + trimmed);
      }
      long delayed = Math.min(unread, snapshot.unreadDelayed());
      figures
          .setReady(snapshot.readyBehind() + unread - delayed)
          .setDelayed(snapshot.delayed() + delayed)
          .setBehindTransaction(behind)
          .setRetainedBytes(bytesFrom(log, Math.max(start, snapshot.heldOffset())));
      if (isStream) {
        // A stream leases nothing, so old records are not late, and removed ones are not lost.
        figures
            .clearLostTotal()
            .removeDroppedTotal(DropReason.REMOVED.label())
            .removeDroppedTotal(DropReason.COMPACTED.label());
      } else if (figures.getReady() + figures.getLeased() > 0) {
        figures.setOldestAgeMillis(
            ageMillis(isolated, snapshot.partition(), Math.max(start, snapshot.oldestOffset())));
      }
      partition.setEndOffset(log.endOffset());
    }
    if (snapshot.problem() != null) {
      partition.setError(
          dev.funes.proto.v1.Error.newBuilder()
              .setCode(dev.funes.proto.v1.ErrorCode.UNAVAILABLE)
              .setMessage(snapshot.problem()));
    }
    return partition.setFigures(figures);
  }

  private long ageMillis(IsolatedLog log, int partition, long offset) {
    Oldest known = oldest.get(partition);
    if (known == null || known.offset() != offset) {
      try {
        OptionalLong timestamp = log.timestampFrom(offset);
        if (timestamp.isEmpty()) {
          return 0;
        }
        known = new Oldest(offset, timestamp.getAsLong());
        oldest.put(partition, known);
      } catch (CorruptSegmentException
          | NotCachedException
          | RemoteReadException
          | IllegalStateException
          | UncheckedIOException
          | InvalidBatchException e) {
        UnmappedRead.recover();
        return 0; // The lease cursor reports the problem when it reads the record.
      }
    }
    return known.timestampMillis() < 0
        ? 0
        : Math.max(0, context.clock().millis() - known.timestampMillis());
  }

  /** Within the first segment, the size is estimated from the offset. */
  private static long bytesFrom(PartitionLog log, long offset) {
    LogSegments local = log.segments();
    long localStart = log.localStartOffset();
    PartitionTier tier = log.tier();
    long bytes = 0;
    if (tier.indexOf(offset) < tier.indexOf(localStart)) {
      RemoteSegment first = tier.segments().get(tier.indexOf(offset));
      bytes += bytesFrom(offset, first.baseOffset(), first.nextOffset(), first.sizeBytes());
      bytes += tier.bytesBefore(localStart) - tier.bytesBefore(first.nextOffset());
    }
    SegmentInfo first = local.endingAfter(offset);
    if (first != null) {
      bytes += bytesFrom(offset, first.baseOffset(), first.nextOffset(), first.sizeBytes());
      bytes += local.bytesFrom(local.countBefore(offset) + 1);
    }
    return bytes;
  }

  private static long bytesFrom(long offset, long baseOffset, long nextOffset, int sizeBytes) {
    long offsets = nextOffset - baseOffset;
    return offsets > 0 ? sizeBytes * Math.clamp(nextOffset - offset, 0, offsets) / offsets : 0;
  }
}
