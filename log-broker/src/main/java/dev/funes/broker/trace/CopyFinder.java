package dev.funes.broker.trace;

import dev.funes.broker.BrokerException;
import dev.funes.broker.DeathHistory;
import dev.funes.broker.DerivedMessageIds;
import dev.funes.broker.InternalNames;
import dev.funes.broker.Isolation;
import dev.funes.broker.QueueAttributes;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.broker.trace.CopySearch.Timing;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.OverflowPolicy;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.TracedRecord;
import dev.funes.record.LogRecord;
import dev.funes.record.MessageHeaders;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the copies that exchanges and dead-letter policies have made of a message. A dead letter
 * names its origin. Any other copy is recognized by its id, content and time. One thread uses it.
 */
final class CopyFinder {
  private static final int COPIES_MAX = 100;
  private static final int TWIN_OFFSETS_MAX = 200;
  private static final long TWIN_BYTES_MAX = 4 << 20;

  /**
   * The result of searching some topics.
   *
   * @param without the topics that were searched completely and have no copy
   * @param isAbsent true if there are topics, and that holds for all of them
   */
  record Copies(List<FoundRecord> found, List<Topic> without, boolean isAbsent) {}

  private final TraceCall call;
  private final Set<String> notes;
  private int copies;

  CopyFinder(TraceCall call, Set<String> notes) {
    this.call = call;
    this.notes = notes;
  }

  /** Returns the copies that the record's exchange made, also if the record is one of them. */
  List<FoundRecord> routed(FoundRecord source) {
    CatalogEntry entry = exchangeOf(source);
    if (entry == null) {
      return List.of();
    }
    Exchange exchange = ExchangeEntries.exchange(entry);
    Destinations destinations = Destinations.ofExchange(call, source, exchange);
    boolean isOriginal = exchange.getTopic().equals(source.topic().name());
    boolean routedLater = isOriginal && (exchange.getOrdered() || !source.isRouted());
    String id =
        isOriginal && exchange.getOrdered()
            ? idFromRouter(source, entry)
            : source.shown().getMessageId();
    boolean idSuffices = !id.isEmpty() && destinations.hasSubscribers();
    Predicate<LogRecord> isCopy =
        record ->
            FoundRecord.header(record, MessageHeaders.MESSAGE_ID).equals(id)
                && FoundRecord.header(record, MessageHeaders.EXCHANGE).equals(exchange.getName())
                && FoundRecord.header(record, MessageHeaders.ROUTING_KEY)
                    .equals(source.routingKey())
                && (idSuffices || source.hasContentOf(record))
                && source.deathsUntil(DeathHistory.of(record.headers())) == 0;
    Copies searched =
        search(
            destinations,
            topic ->
                new CopySearch(
                    topic,
                    source,
                    routedLater ? Timing.LATER : timing(source, destinations, topic),
                    isCopy));
    List<FoundRecord> found = searched.found();
    notes.addAll(RefusedCopies.notes(call, searched.without()));
    if (id.isEmpty() && destinations.hasEnvelopes()) {
      notes.add("copies in SNS envelopes cannot be recognized, because the message has no id");
    }
    if (isOriginal && found.isEmpty()) {
      notes.add("no copy was found in the queues that are bound now and that you may read");
    }
    if (routedLater) {
      found.stream().filter(copy -> isEarlier(copy, source)).forEach(this::noteEarlier);
    }
    found.addAll(overflowed(source, destinations, found));
    if (id.equals(source.shown().getMessageId())) {
      noteTwin(source, found);
    }
    return found;
  }

  /** Returns what the queue has forwarded to its dead-letter target. */
  Copies deadLetters(FoundRecord source, Queue queue) {
    return deadLetters(
        source,
        queue,
        new DeathHistory.Origin(
            queue.getName(),
            queue.getQueueId(),
            source.shown().getPartition(),
            source.shown().getOffset()));
  }

  private Copies deadLetters(FoundRecord source, Queue queue, DeathHistory.Origin origin) {
    DeadLetterPolicy.Action action = queue.getSettings().getDeadLetters().getAction();
    if (action != DeadLetterPolicy.Action.TO_QUEUE
        && action != DeadLetterPolicy.Action.TO_EXCHANGE) {
      return new Copies(List.of(), List.of(), false);
    }
    Destinations destinations = Destinations.ofDeadLetters(call, source, queue);
    if (destinations.topics().isEmpty()) {
      notes.add(
          "the dead-letter target of queue %s was not searched: it does not exist, or you may not read it"
              .formatted(queue.getName()));
    }
    Copies searched =
        search(
            destinations,
            topic ->
                new CopySearch(
                    topic,
                    source,
                    Timing.LATER,
                    record -> isDeadLetter(record, source, queue, origin)));
    Predicate<FoundRecord> isDoubtful = copy -> !copy.namesItsOrigin() && isEarlier(copy, source);
    searched.found().stream().filter(isDoubtful).forEach(this::noteEarlier);
    searched.found().removeIf(isDoubtful);
    return searched;
  }

  /**
   * Looks for an identical neighbour of the source, from which the copies could also have been
   * made.
   */
  private void noteTwin(FoundRecord source, List<FoundRecord> found) {
    if (found.isEmpty()) {
      return;
    }
    TracedRecord shown = source.shown();
    long millis = shown.getTimestampMillis();
    boolean shareTimestamp =
        source.isRouted()
            && found.stream().allMatch(copy -> copy.shown().getTimestampMillis() == millis);
    long windowMillis = shareTimestamp ? 0 : CopySearch.SKEW_MILLIS;
    AtomicLong twin = new AtomicLong(-1);
    Predicate<LogRecord> visitor =
        record -> {
          if (record.offset() != shown.getOffset()
              && Math.abs(record.timestampMillis() - millis) <= windowMillis
              && source.isIdenticalTo(record)) {
            twin.set(record.offset());
          }
          return twin.get() < 0
              && (record.offset() < shown.getOffset()
                  || record.timestampMillis() - millis <= windowMillis);
        };
    try {
      Span near =
          SearchRange.since(
                  call,
                  source.topic(),
                  List.of(shown.getPartition()),
                  Math.max(0, millis - windowMillis))
              .spans()
              .getFirst()
              .startingAt(shown.getOffset() - TWIN_OFFSETS_MAX)
              .before(shown.getOffset() + TWIN_OFFSETS_MAX);
      if (near.length() > 1) {
        var _ =
            call.read(source.topic(), near, Isolation.READ_UNCOMMITTED, TWIN_BYTES_MAX, visitor);
      }
    } catch (BrokerException e) {
      notes.add(
          "it is not known whether the copies belong to an identical message: " + e.getMessage());
    }
    if (twin.get() >= 0) {
      notes.add(
          "the copies are uncertain: they may belong to the identical message at %s %d:%d"
              .formatted(source.topic().name(), shown.getPartition(), twin.get()));
    }
  }

  /** A full queue can send a message to its dead-letter target without storing it. */
  private List<FoundRecord> overflowed(
      FoundRecord source, Destinations destinations, List<FoundRecord> stored) {
    return destinations.topics().stream()
        .filter(topic -> stored.stream().noneMatch(copy -> copy.topic().equals(topic)))
        .flatMap(topic -> call.sources().queueLookup().ofTopic(topic.topicId()).stream())
        .filter(queue ->
            queue.getSettings().getOverflow()
                == OverflowPolicy.OVERFLOW_POLICY_REJECT_AND_DEAD_LETTER)
        .filter(queue -> call.allows(Operation.DESCRIBE, Resource.group(queue.getName())))
        .flatMap(queue ->
            deadLetters(
                source, queue, new DeathHistory.Origin(queue.getName(), queue.getQueueId(), 0, -1))
                .found()
                .stream())
        .toList();
  }

  private Copies search(Destinations destinations, Function<Topic, CopySearch> search) {
    if (destinations.hasExclusiveQueues()) {
      notes.add("an exclusive queue is bound too; it exists only in memory and cannot be traced");
    }
    List<FoundRecord> found = new ArrayList<>();
    List<Topic> without = new ArrayList<>();
    for (Topic topic : destinations.topics()) {
      if (copies == COPIES_MAX || call.isOver()) {
        notes.add(
            "there may be more copies: the trace reached its "
                + (call.isOver() ? "time limit" : "limit of " + COPIES_MAX));
        break;
      }
      CopySearch inTopic = search.apply(topic);
      FoundRecord copy = inTopic.find(call, notes);
      if (copy != null) {
        found.add(copy);
        copies++;
      } else if (inTopic.isAbsent()) {
        without.add(topic);
      }
    }
    return new Copies(
        found, without, !without.isEmpty() && without.size() == destinations.topics().size());
  }

  private @Nullable CatalogEntry exchangeOf(FoundRecord source) {
    Catalog catalog = call.sources().catalog().current();
    CatalogEntry own = catalog.get(CatalogKind.EXCHANGE, source.topic().name());
    if (!source.isRouted()) {
      return own;
    }
    String host =
        own != null
            ? ExchangeEntries.exchange(own).getVirtualHost()
            : call.sources().queueLookup().ofTopic(source.topic().topicId()).stream()
                .map(Destinations::virtualHost)
                .findFirst()
                .orElse(ResourceNames.DEFAULT_VIRTUAL_HOST);
    return catalog.get(
        CatalogKind.EXCHANGE, ResourceNames.exchangeTopic(host, source.shown().getExchange()));
  }

  /** The router of an ordered exchange gives an id to the copies of a record that has none. */
  private String idFromRouter(FoundRecord source, CatalogEntry exchange) {
    TracedRecord record = source.shown();
    Queue router = call.sources().queueLookup().byName(InternalNames.router(exchange.id()));
    return router == null || !record.getMessageId().isEmpty()
        ? record.getMessageId()
        : DerivedMessageIds.inQueue(router.getQueueId(), record.getPartition(), record.getOffset());
  }

  private void noteEarlier(FoundRecord copy) {
    notes.add(
        "%s looks like a copy, but has an earlier timestamp: either the clocks differ, or it belongs to an identical message"
            .formatted(copy.label()));
  }

  private static boolean isEarlier(FoundRecord copy, FoundRecord source) {
    return copy.shown().getTimestampMillis() < source.shown().getTimestampMillis();
  }

  private static Timing timing(FoundRecord source, Destinations destinations, Topic topic) {
    if (destinations.isAfterRetries(topic)) {
      return Timing.LATER;
    }
    return destinations.hasSubscribers()
            || topic.usesLogAppendTime()
            || source.topic().usesLogAppendTime()
        ? Timing.CLOSE
        : Timing.EQUAL;
  }

  private static boolean isDeadLetter(
      LogRecord record, FoundRecord source, Queue queue, DeathHistory.Origin origin) {
    if (!FoundRecord.header(record, MessageHeaders.MESSAGE_ID).equals(source.shown().getMessageId())
        || !source.hasContentOf(record)) {
      return false;
    }
    DeathHistory history = DeathHistory.of(record.headers());
    if (history.origin() != null) {
      return origin.equals(history.origin());
    }
    String name = queue.getAttributesOrDefault(QueueAttributes.DECLARED_NAME, queue.getName());
    return !history.deaths().isEmpty()
        && history.deaths().getFirst().queue().equals(name)
        && source.deathsUntil(history) == 1;
  }
}
