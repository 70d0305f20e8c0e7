package dev.funes.broker.trace;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.funes.broker.Isolation;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.broker.PlainRecords;
import dev.funes.broker.TransactionWait;
import dev.funes.broker.routing.TopicResolver;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.LookUpKeyRequest;
import dev.funes.proto.v1.LookUpKeyResponse;
import dev.funes.proto.v1.LookupCursor;
import dev.funes.record.LogRecord;
import dev.funes.record.Murmur2;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * One request of a lookup by key. It searches every partition, because producers partition
 * differently. One thread uses it.
 */
final class KeyLookup {
  private static final int PLANNED_PARTITIONS_MAX = 256;

  private final TraceCall call;
  private final Topic topic;
  private final LookUpKeyRequest request;
  private final LookupCursor first;
  private final int partitionsEnd;
  private final Deque<LookupCursor.Progress> planned = new ArrayDeque<>();

  KeyLookup(TraceCall call, Topic topic, LookUpKeyRequest request) {
    this.call = call;
    this.topic = topic;
    this.request = request;
    int partition = TopicResolver.partition(topic, request.getPartition()).partition();
    this.first =
        LookupCursor.newBuilder().setTopicId(topic.topicId()).setPartition(partition).build();
    this.partitionsEnd = request.hasPartition() ? partition + 1 : topic.partitionCount();
  }

  /** Throws a {@link BrokerException} that names the field. */
  static void check(LookUpKeyRequest request) {
    TraceSelectors.requireSize("key", request.getKey().size());
    TraceSelectors.require(
        request.getOffset() >= 0 && request.getRecordsBeforeEnd() >= 0, "at", "must be 0 or more");
    TraceSelectors.require(request.getTimestampMillis() >= 0, "at", "must not be before 1970");
  }

  LookUpKeyResponse run() {
    LookupCursor.Builder cursor = (request.getCursor().isEmpty() ? first : given()).toBuilder();
    // At least one step, so that every request makes progress.
    do {
      if (!cursor.hasProgress()) {
        cursor.setProgress(plan(cursor.getPartition()));
      }
      if (!settle(cursor)) {
        return waiting(cursor.build());
      }
      var search =
          new PartitionLookup(
              call, topic, request, cursor.getPartition(), cursor.getProgressBuilder());
      if (search.step()) {
        continue;
      }
      LookupCursor.Progress done = cursor.getProgress();
      if (done.hasHit() && search.mayHaveMissedValue()) {
        return removed("");
      } else if (!done.hasHit()) {
        cursor.setMayBeRemoved(cursor.getMayBeRemoved() || search.mayHaveMissedValue());
      } else if (cursor.addHits(done.getHit()).getHitsCount() > HitOrder.HITS_MAX) {
        throw HitOrder.unknown(topic, cursor.getHitsList());
      }
      cursor.clearProgress().setPartition(cursor.getPartition() + 1);
      if (cursor.getPartition() == partitionsEnd) {
        return answer(cursor);
      }
    } while (hasTime());
    return unfinished(cursor.build());
  }

  private LookUpKeyResponse answer(LookupCursor.Builder cursor) {
    if (cursor.getHitsCount() == 0) {
      return cursor.getMayBeRemoved() ? removed("") : LookUpKeyResponse.getDefaultInstance();
    }
    // Compaction and retention remove the records of a key from the oldest on. If this one still
    // exists, the search has therefore missed no later one.
    LookupCursor.Hit best =
        new HitOrder(call.sources().routing().replica(), topic, cursor.getHitsList()).last();
    List<LogRecord> found = new ArrayList<>(1);
    call.read(
        topic,
        Span.at(best.getPartition(), best.getOffset()),
        Isolation.READ_COMMITTED,
        1,
        found::add);
    if (found.isEmpty()) {
      return unfinished(first);
    }

    if (cursor.getMayBeRemoved() && mayHaveLostSuccessor(best.getPartition(), found.getFirst())) {
      return removed(
          "; if the key was written only to partition "
              + best.getPartition()
              + ", search only that one");
    }
    return found.getFirst().value() == null
        ? LookUpKeyResponse.getDefaultInstance()
        : LookUpKeyResponse.newBuilder()
            .setPartition(best.getPartition())
            .setRecord(PlainRecords.of(found.getFirst()))
            .build();
  }

  /**
   * Adding partitions moves a key, and leaves its old records behind. Returns true if the partition
   * that the key's hash now selects is another one, and may have lost a later record.
   */
  private boolean mayHaveLostSuccessor(int partition, LogRecord record) {
    int current = Murmur2.partition(Objects.requireNonNull(record.key()), topic.partitionCount());
    if (current == partition) {
      return false;
    }
    if (topic.isCompacted()) {
      return true;
    }
    List<OffsetQuery> queries =
        List.of(
            OffsetQuery.earliest(topic.name(), current),
            OffsetQuery.atTime(topic.name(), current, Math.max(0, record.timestampMillis())));
    List<Long> found = offsets(queries.size(), queries::get);
    Span older = new Span(current, found.getFirst(), found.getLast());
    return older.from() > 0 && older.length() <= 0;
  }

  /** Also looks up the offsets of the following partitions, in the same calls. */
  private LookupCursor.Progress plan(int partition) {
    if (planned.isEmpty()) {
      planned.addAll(plan(partition, Math.min(PLANNED_PARTITIONS_MAX, partitionsEnd - partition)));
    }
    return planned.remove();
  }

  private List<LookupCursor.Progress> plan(int partition, int count) {
    List<OffsetQuery.Position> kinds =
        List.of(new OffsetQuery.Earliest(), new OffsetQuery.Latest(), new OffsetQuery.Stable());
    List<Long> bounds =
        offsets(
            3 * count,
            i -> new OffsetQuery(topic.name(), partition + i % count, kinds.get(i / count)));
    List<Long> ends = bounds.subList(2 * count, 3 * count);
    List<Long> cuts =
        switch (request.getAtCase()) {
          case AT_NOT_SET -> ends;
          case OFFSET -> ends.stream().map(end -> Math.min(end, request.getOffset())).toList();
          case TIMESTAMP_MILLIS ->
              offsets(
                  count,
                  i ->
                      OffsetQuery.atTime(
                          topic.name(), partition + i, request.getTimestampMillis()));
          case RECORDS_BEFORE_END ->
              offsets(
                  count,
                  i ->
                      OffsetQuery.shift(
                          topic.name(),
                          partition + i,
                          ends.get(i),
                          -request.getRecordsBeforeEnd()));
        };
    return IntStream.range(0, count)
        .mapToObj(i ->
            LookupCursor.Progress.newBuilder()
                .setStart(bounds.get(i))
                .setCut(cuts.get(i))
                // A fast clock puts the cut before records with an earlier time.
                .setOlder(request.hasTimestampMillis() ? ends.get(i) : cuts.get(i))
                .setEnd(ends.get(i))
                .setWritten(
                    Math.min(
                        bounds.get(count + i),
                        request.hasOffset() ? request.getOffset() : Long.MAX_VALUE))
                .build())
        .toList();
  }

  /** Returns false if an open transaction still hides offsets that may change the answer. */
  private boolean settle(LookupCursor.Builder cursor) {
    long written = cursor.getProgress().getWritten();
    Span hidden = new Span(cursor.getPartition(), cursor.getProgress().getEnd(), written);
    if (hidden.length() == 0 || (!request.hasRecordsBeforeEnd() && lacksKey(hidden))) {
      cursor.getProgressBuilder().clearWritten();
      return true;
    }
    Optional<LookupCursor.Progress> settled =
        TransactionWait.until(
            written,
            () -> plan(cursor.getPartition(), 1).getFirst(),
            LookupCursor.Progress::getEnd,
            this::hasTime);
    settled.ifPresent(now -> cursor.setProgress(now.toBuilder().clearWritten()));
    return settled.isPresent();
  }

  private boolean hasTime() {
    return call.elapsedMillis() < PartitionLookup.SEARCH_MILLIS_MAX;
  }

  private boolean lacksKey(Span span) {
    Predicate<LogRecord> hasKey =
        new TraceDecoding(call, topic).hasKey(request.getKey().toByteArray());
    AtomicBoolean found = new AtomicBoolean();
    var reader =
        new SpanReader(
            span,
            Long.MAX_VALUE,
            this::hasTime,
            record -> {
              found.set(hasKey.test(record));
              return !found.get();
            });
    return call.read(
                    topic,
                    Isolation.READ_UNCOMMITTED,
                    TraceSelectors.hint(request.getKey()),
                    reader)
                .rest()
                .length()
            == 0
        && !found.get();
  }

  private LookUpKeyResponse waiting(LookupCursor cursor) {
    return unfinished(cursor).toBuilder()
        .setOpenTransaction(
            call.await(
                TransactionWait.name(
                    call.sources().transactions(),
                    call.context(),
                    topic.name(),
                    cursor.getPartition())))
        .build();
  }

  private List<Long> offsets(int count, IntFunction<OffsetQuery> query) {
    List<OffsetQuery> queries =
        IntStream.range(0, count)
            .mapToObj(query)
            .map(each -> each.with(Isolation.READ_COMMITTED))
            .toList();
    return call.lookUp(queries).stream().map(OffsetResult::offset).toList();
  }

  private LookupCursor given() {
    String rule = "does not belong to a lookup in this topic";
    try {
      LookupCursor cursor = LookupCursor.parseFrom(request.getCursor());
      TraceSelectors.require(
          cursor.getTopicId() == topic.topicId()
              && cursor.getPartition() >= first.getPartition()
              && cursor.getPartition() < partitionsEnd
              && cursor.getProgress().getStart() >= 0
              && cursor.getHitsList().stream()
                  .allMatch(hit -> topic.hasPartition(hit.getPartition())),
          "cursor",
          rule);
      return cursor;
    } catch (InvalidProtocolBufferException e) {
      throw TraceSelectors.invalid("cursor", rule);
    }
  }

  private LookUpKeyResponse removed(String advice) {
    return LookUpKeyResponse.newBuilder()
        .setRemoved(
            "compaction, retention or a trim may have removed the value that the key had at that position of topic "
                + topic.name()
                + advice)
        .build();
  }

  private static LookUpKeyResponse unfinished(LookupCursor cursor) {
    return LookUpKeyResponse.newBuilder().setCursor(cursor.toByteString()).build();
  }
}
