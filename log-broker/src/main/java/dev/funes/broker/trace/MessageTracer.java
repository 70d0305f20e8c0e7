package dev.funes.broker.trace;

import dev.funes.broker.BrokerException;
import dev.funes.broker.DeathHistory;
import dev.funes.broker.InternalNames;
import dev.funes.broker.Isolation;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.MessageTrace;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueRecordState;
import dev.funes.proto.v1.QueueRecordState.State;
import dev.funes.proto.v1.TracedRecord;
import dev.funes.proto.v1.TracedRecord.MatchedBy;
import dev.funes.proto.v1.TracedRecord.Visibility;
import dev.funes.record.LogRecord;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Follows one message through groups, queues and its copies. Use it once, on one thread. */
final class MessageTracer {
  private static final long TRACE_BYTES_MAX = 1 << 20;

  private final TraceCall call;
  private final GroupPositions groups;
  private final ForwardedOffsets forwardedOffsets;
  private final Set<String> notes = new LinkedHashSet<>();
  private final CopyFinder copies;
  private final Deque<FoundRecord> pending = new ArrayDeque<>();

  MessageTracer(TraceCall call, GroupPositions groups, ForwardedOffsets forwardedOffsets) {
    this.call = call;
    this.groups = groups;
    this.forwardedOffsets = forwardedOffsets;
    this.copies = new CopyFinder(call, notes);
  }

  /** Returns null if the topic no longer has the record. */
  @Nullable MessageTrace trace(Topic topic, int partition, long offset) {
    Span span = Span.at(partition, offset);
    boolean stable =
        offset < call.offsets(topic, List.of(partition), new OffsetQuery.Stable()).getFirst();
    LogRecord committed = stable ? read(topic, span, Isolation.READ_COMMITTED) : null;
    LogRecord stored =
        committed != null ? committed : read(topic, span, Isolation.READ_UNCOMMITTED);
    if (stored == null) {
      return null;
    }
    FoundRecord record = FoundRecord.of(topic, partition, stored);
    Visibility visibility =
        committed != null ? Visibility.COMMITTED : stable ? Visibility.ABORTED : Visibility.PENDING;
    MessageTrace.Builder trace =
        MessageTrace.newBuilder().setRecord(describe(record, visibility, MatchedBy.QUERY));
    if (committed != null || record.isRouted()) {
      pending.addAll(copies.routed(record));
    }
    addCopies(trace, record);
    new TraceDecoding(call, topic).addTo(trace.getRecordBuilder(), stored, notes);
    return trace.addAllNotes(notes).addAllNotes(groups.notes()).build();
  }

  private @Nullable LogRecord read(Topic topic, Span span, Isolation isolation) {
    List<LogRecord> records = new ArrayList<>(1);
    var _ = call.read(topic, span, isolation, 1, records::add);
    return records.isEmpty() ? null : records.getFirst();
  }

  private void addCopies(MessageTrace.Builder trace, FoundRecord original) {
    Set<String> seen = new HashSet<>(Set.of(original.label()));
    long bytes = 0;
    while (!pending.isEmpty() && bytes < TRACE_BYTES_MAX) {
      FoundRecord copy = pending.removeFirst();
      if (seen.add(copy.label())) {
        TracedRecord described =
            describe(
                copy,
                Visibility.COMMITTED,
                copy.shown().getMessageId().isEmpty() ? MatchedBy.CONTENT : MatchedBy.MESSAGE_ID);
        trace.addCopies(described);
        bytes += described.getSerializedSize();
      }
    }
    if (!pending.isEmpty()) {
      notes.add("there are more copies: the trace reached its size limit");
    }
  }

  /** Adds the record's forwarded dead letters to {@link #pending}. */
  private TracedRecord describe(FoundRecord record, Visibility visibility, MatchedBy matchedBy) {
    Map<Queue, CompletableFuture<QueueRecordState>> states = new LinkedHashMap<>();
    for (Queue queue : call.sources().queueLookup().ofTopic(record.topic().topicId())) {
      if (queue.getInternal() || call.allows(Operation.DESCRIBE, Resource.group(queue.getName()))) {
        states.put(
            queue,
            visibility == Visibility.ABORTED
                ? CompletableFuture.completedFuture(
                    state(queue, State.SKIPPED, "its transaction was aborted"))
                : call.sources().queues().inspect(queue, record.position()));
      }
    }
    long untilMillis = call.elapsedMillis() + TraceCall.LOOKUP_MILLIS_MAX;
    TracedRecord.Builder described =
        record.shown().toBuilder()
            .setVisibility(visibility)
            .setMatchedBy(matchedBy)
            .addAllGroups(groups.at(record.shown()));
    states.forEach((queue, asked) -> {
      QueueRecordState state = awaitState(queue, asked, untilMillis);
      if (queue.getInternal()) {
        noteForwarding(record, state);
      } else {
        described.addQueues(
            state.getState() == State.DONE && !state.getAcknowledged() && !state.getCancelled()
                ? followDeadLetter(record, queue, state)
                : state);
      }
    });
    if (ResourceNames.isSubscribed(record.topic().name())) {
      notes.add("deliveries to MQTT and STOMP topic subscribers are not traced");
    }
    return described.build();
  }

  private QueueRecordState awaitState(
      Queue queue, CompletableFuture<QueueRecordState> asked, long untilMillis) {
    try {
      QueueRecordState state = call.await(asked, untilMillis);
      // The consumer's text needs the same permission as the list of dead letters.
      return call.allows(Operation.READ, Resource.group(queue.getName()))
          ? state
          : state.toBuilder().clearDetail().build();
    } catch (BrokerException e) {
      return state(queue, State.UNKNOWN, e.error().message());
    }
  }

  /** An internal queue routes the records of an exchange, or sends them to a URL. */
  private void noteForwarding(FoundRecord record, QueueRecordState state) {
    String work =
        InternalNames.isRouter(state.getQueue())
            ? "routed"
            : "sent to the URL of subscription "
                + state.getQueue().replace(InternalNames.QUEUE_PREFIX, "");
    switch (state.getState()) {
      case WAITING, DELAYED, LEASED -> notes.add(record.label() + " is waiting to be " + work);
      case UNKNOWN -> notes.add("it is not known whether " + record.label() + " was " + work);
      default -> {}
    }
  }

  private QueueRecordState followDeadLetter(
      FoundRecord record, Queue queue, QueueRecordState done) {
    CopyFinder.Copies searched = copies.deadLetters(record, queue);
    List<FoundRecord> forwarded = searched.found();
    if (forwarded.isEmpty()) {
      return searched.isAbsent() ? notForwarded(record, queue, done, searched.without()) : done;
    }
    forwarded.reversed().forEach(pending::addFirst);
    FoundRecord copy = forwarded.getLast();
    DeathHistory.Death death = copy.history().deaths().getFirst();
    if (!copy.namesItsOrigin()) {
      notes.add(
          "%s does not name its origin, so it may be the dead letter of an identical message, and %s may have been acknowledged"
              .formatted(copy.label(), record.label()));
    }
    String evidence = copy.namesItsOrigin() ? "found at " : "uncertain: same content at ";
    return state(queue, State.FORWARDED, evidence + copy.label()).toBuilder()
        .setReason(DeathHistory.reasonOf(death.reason()))
        // The history has the time of only the first death for each queue and reason.
        .setDeadMillis(death.count() == 1 ? death.timeMillis() : copy.shown().getTimestampMillis())
        .build();
  }

  private QueueRecordState notForwarded(
      FoundRecord record, Queue queue, QueueRecordState done, List<Topic> targets) {
    if (done.hasDepartedDeadLetters()
        && forwardedOffsets.exclude(record, queue, done.getDepartedDeadLetters(), targets)) {
      return done.toBuilder().setAcknowledged(true).setExplanation("acknowledged").build();
    }
    return done.toBuilder()
        .setExplanation(
            "probably acknowledged%s: it was not found in the current dead-letter target"
                .formatted(done.hasDepartedDeadLetters() ? "" : " or dropped"))
        .build();
  }

  private static QueueRecordState state(Queue queue, State state, String explanation) {
    return QueueRecordState.newBuilder()
        .setQueue(queue.getName())
        .setState(state)
        .setExplanation(explanation)
        .build();
  }
}
