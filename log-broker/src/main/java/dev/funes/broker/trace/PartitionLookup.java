package dev.funes.broker.trace;

import dev.funes.broker.Isolation;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.log.PartitionLog;
import dev.funes.proto.v1.LookUpKeyRequest;
import dev.funes.proto.v1.LookupCursor;
import dev.funes.record.LogRecord;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.node.Replica;
import java.util.List;
import java.util.function.Predicate;

/**
 * Searches one partition for the last record of a key before a cut or a time, backwards in growing
 * slices. If it finds none and records may have been removed, it looks after the cut for the record
 * that replaced them. One thread uses it.
 */
record PartitionLookup(
    TraceCall call,
    Topic topic,
    LookUpKeyRequest request,
    int partition,
    LookupCursor.Progress.Builder progress) {
  static final long SEARCH_MILLIS_MAX = 1_000;

  private static final long SLICE_OFFSETS_MIN = 4_096;
  private static final int SLICE_GROWTH = 7;

  /** Reads a slice, or as much of it as the time allows. Returns false if nothing is left. */
  boolean step() {
    if (progress.getSliceFrom() >= progress.getSliceTo() && !nextSlice()) {
      return false;
    }
    Predicate<LogRecord> hasKey =
        new TraceDecoding(call, topic).hasKey(request.getKey().toByteArray());
    var reader =
        new SpanReader(
            new Span(partition, progress.getSliceFrom(), progress.getSliceTo()),
            Long.MAX_VALUE,
            () -> call.elapsedMillis() < SEARCH_MILLIS_MAX,
            record -> {
              if (isInTime(record) && hasKey.test(record)) {
                progress
                    .getHitBuilder()
                    .setPartition(partition)
                    .setOffset(record.offset())
                    .setTimestampMillis(record.timestampMillis())
                    .setTombstone(record.value() == null)
                    .setSelectingCount(HitOrder.selectingCount(topic, partition, record));
              }
              return !isRefuted();
            });
    SpanReader.Result read =
        call.read(topic, Isolation.READ_COMMITTED, TraceSelectors.hint(request.getKey()), reader);
    progress
        .setSliceFrom(read.rest().from())
        .setEnd(Math.max(progress.getEnd(), read.stableOffset()));
    if (read.trimmed()) {
      progress.setStart(read.rest().from());
    }
    return !isRefuted();
  }

  /**
   * After the last step: true if the record that a past position asks for may have been removed.
   */
  boolean mayHaveMissedValue() {
    // Consumed messages are deleted in any order, so an older record may have survived.
    return isPast()
        && (progress.getAfterCut()
            || (call.deletesConsumed(topic)
                && hasLostRecordsFrom(
                    progress.hasHit() ? progress.getHit().getOffset() : progress.getStart())));
  }

  private boolean isInTime(LogRecord record) {
    return !request.hasTimestampMillis()
        || progress.getAfterCut()
        || record.timestampMillis() < request.getTimestampMillis();
  }

  private boolean isPast() {
    return request.getAtCase() != LookUpKeyRequest.AtCase.AT_NOT_SET;
  }

  private boolean isRefuted() {
    return isPast() && progress.getAfterCut() && progress.hasHit();
  }

  private boolean nextSlice() {
    if (progress.hasHit() || progress.getAfterCut()) {
      return false;
    }
    long older = progress.getOlder();
    if (older > progress.getStart()) {
      long searched =
          (request.hasTimestampMillis() ? progress.getEnd() : progress.getCut()) - older;
      long offsets = Math.max(SLICE_OFFSETS_MIN, SLICE_GROWTH * searched);
      long from = Math.max(progress.getStart(), older - offsets);
      progress.setSliceFrom(from).setSliceTo(older).setOlder(from);
    } else if (mayHaveLostKey()) {
      progress
          .setAfterCut(true)
          .setSliceFrom(Math.max(progress.getStart(), progress.getCut()))
          .setSliceTo(progress.getEnd());
    }
    return progress.getSliceFrom() < progress.getSliceTo();
  }

  private boolean mayHaveLostKey() {
    if (!isPast()) {
      return topic.isCompacted(); // A newer record may have replaced it during the search.
    }
    return progress.getStart() > 0 || hasLostRecordsFrom(0);
  }

  private boolean hasLostRecordsFrom(long offset) {
    Span span = new Span(partition, offset, progress.getCut());
    return span.length() > 0
        && !gapsAreMarkers()
        && call.countRecords(topic, List.of(span)) < span.length();
  }

  /** Transaction markers leave gaps too. Only a replica shows that no segment was rewritten. */
  private boolean gapsAreMarkers() {
    Replica replica = call.sources().routing().replica();
    PartitionId id = topic.partition(partition);
    DataGroup group = replica.dataGroup(replica.placement().raftGroupOf(id));
    PartitionLog log = replica.log(id);
    return group != null && log != null && group.hasMarkers(id) && log.lastGeneration() == 0;
  }
}
