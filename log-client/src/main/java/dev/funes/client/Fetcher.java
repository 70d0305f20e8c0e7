package dev.funes.client;

import dev.funes.proto.v1.FetchResponse;
import dev.funes.proto.v1.FilterTally;
import dev.funes.record.InvalidBatchException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps Fetch streams open at a consumer's positions and returns their records. An assignment
 * change does not interrupt the retained partitions. The partitions of a failed stream move to a
 * new one.
 *
 * <p>Only the consumer's thread uses it, except for {@link #wake()}.
 */
final class Fetcher implements FetchStream.Events {
  // A stream that stays open for this long resets the backoff of its partitions.
  private static final long STEADY_NANOS = TimeUnit.SECONDS.toNanos(1);
  // A node may learn of a new topic shortly after its creation was acknowledged.
  private static final long UNKNOWN_TOPIC_GRACE_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long RESOLVE_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  // Each new assignment can add a stream per node. At this count the streams are merged.
  private static final int STREAMS_MAX = 16;

  private sealed interface Event {
    record Responded(FetchStream stream, FetchResponse response) implements Event {}

    /** The part of a response that is not decoded yet. */
    record Rest(FetchStream stream, FetchResponse response) implements Event {}

    record Completed(FetchStream stream) implements Event {}

    record Failed(FetchStream stream, CallFailure failure) implements Event {}

    record Woken() implements Event {}
  }

  private final ClientConfig config;
  private final NodeConnections connections;
  private final ReadPositions positions;
  private final Admin admin;
  private final LinkedBlockingDeque<Event> events = new LinkedBlockingDeque<>();
  private final FetchStreams streams = new FetchStreams();
  private final FetchBackoff backoff;
  private final ReadRoutes routes;
  // True if a partition may lack a stream. Avoids scanning all partitions in every poll.
  private boolean mayLackStreams = true;
  private boolean waitsForTopics;
  private FilterCounts filterCounts = FilterCounts.NONE;

  Fetcher(ClientConfig config, NodeConnections connections, ReadPositions positions, Admin admin) {
    this.config = config;
    this.connections = connections;
    this.positions = positions;
    this.admin = admin;
    this.backoff = new FetchBackoff(config, connections.waitListener());
    TopicLookup lookup = TopicLookup.over(connections, config);
    this.routes =
        new ReadRoutes(new TopicMetadataCache(lookup, config.requestTimeout()), connections);
  }

  /** Cancels all streams and discards their prefetched responses. */
  void restart() {
    streams.cancelAll();
    events.removeIf(event -> !(event instanceof Event.Woken));
    mayLackStreams = true;
  }

  /** Applies an assignment change without interrupting the retained partitions. */
  void reassigned() {
    streams.retain(positions.partitions());
    mayLackStreams = true;
  }

  /** Stops fetching partitions that are still assigned. */
  void leave(Collection<TopicPartition> partitions) {
    partitions.forEach(this::leave);
  }

  /** Restarts a partition's fetch after a seek. */
  void moved(TopicPartition partition) {
    streams.cancelReaderOf(partition);
    mayLackStreams = true;
  }

  /** Sets whether to tolerate a missing topic, whose partitions the coordinator will revoke. */
  void waitForTopics(boolean enabled) {
    waitsForTopics = enabled;
  }

  FilterCounts filterCounts() {
    return filterCounts;
  }

  /** Wakes the consumer's thread. Thread-safe. */
  void wake() {
    events.add(new Event.Woken());
  }

  /** Returns the next records, or an empty list after a timeout or another event. */
  List<ConsumedRecord> next(long waitNanosMax) {
    long now = System.nanoTime();
    if (streams.count() > 0 && !positions.isBounded() && routes.isRefreshDue(now)) {
      List<TopicPartition> read = positions.unread();
      read = read.stream().filter(streams::hasReader).toList();
      // An idle stream delivers nothing that would end an earlier failure of its partitions.
      backoff.reset(streams.readSince(now - STEADY_NANOS));
      streams.cancelMismatched(routes.refresh(read, now));
      mayLackStreams = true;
    }
    long wait = waitNanosMax;
    if (mayLackStreams) {
      if (!resolve()) {
        wait = Math.min(wait, RESOLVE_RETRY_NANOS);
      } else if (positions.isAtEnd()) {
        return List.of();
      } else {
        wait = Math.min(wait, openMissing(now));
      }
    }
    Event event = await(wait);
    return event == null ? List.of() : handle(event);
  }

  /** Resolves the positions. Returns false if a topic is missing and that is tolerated. */
  private boolean resolve() {
    try {
      positions.resolve();
      return true;
    } catch (FunesException e) {
      boolean missing =
          e.code() == ErrorCode.UNKNOWN_TOPIC || e.code() == ErrorCode.UNKNOWN_PARTITION;
      if (missing && waitsForTopics) {
        return false;
      }
      throw e;
    }
  }

  /** Waits for {@link #wake()} and reads nothing. */
  void pause(long waitNanosMax) {
    restart();
    var unused = await(waitNanosMax);
  }

  private @Nullable Event await(long waitNanosMax) {
    try {
      return events.poll(waitNanosMax, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FunesException(ErrorCode.TIMEOUT, "interrupted while waiting for records", e);
    }
  }

  /** Opens the streams that are due, and returns the nanoseconds until the next one is. */
  private long openMissing(long now) {
    List<TopicPartition> ready = new ArrayList<>();
    long wait = Long.MAX_VALUE;
    for (TopicPartition partition : positions.unread()) {
      if (!streams.hasReader(partition)) {
        long pause = backoff.pauseNanos(partition, now);
        if (pause <= 0) {
          ready.add(partition);
        } else {
          wait = Math.min(wait, pause);
        }
      }
    }
    if (!ready.isEmpty()) {
      open(ready, now);
    }
    mayLackStreams = wait < Long.MAX_VALUE;
    return wait;
  }

  private void open(List<TopicPartition> partitions, long now) {
    List<TopicPartition> all = partitions;
    if (streams.count() >= STREAMS_MAX) {
      restart();
      all = positions.unread();
    }
    List<TopicPartition> unidentified =
        all.stream().filter(each -> positions.of(each).topicId() == 0).toList();
    routes.invalidate(unidentified); // A cached id may be that of a deleted topic.
    Map<ServerAddress, List<TopicPartition>> nodes = routes.of(all, now);
    unidentified.forEach(each -> positions.of(each).identify(routes.topicId(each)));
    long ahead =
        config.prefetchBytes() / config.fetchResponseBytesMax() / (nodes.size() + streams.count());
    nodes.forEach((address, read) ->
        streams.add(
            FetchStream.open(
                address,
                connections.channel(address),
                read,
                positions.request(read, config),
                (int) Math.max(1, ahead),
                now,
                this)));
  }

  private List<ConsumedRecord> handle(Event event) {
    if (event instanceof Event.Responded responded && streams.isOpen(responded.stream())) {
      connections.succeeded(responded.stream().address);
      return readAndRequestNext(responded.stream(), responded.response());
    }
    if (event instanceof Event.Rest rest && streams.isOpen(rest.stream())) {
      return readAndRequestNext(rest.stream(), rest.response());
    }
    if (event instanceof Event.Completed completed && streams.isOpen(completed.stream())) {
      FetchStream from = completed.stream();
      // Partitions remain unread if the replica was behind the stop offset, or if they failed.
      List<TopicPartition> unread =
          streams.remove(from).stream().filter(positions::isUnread).toList();
      mayLackStreams = true;
      if (!unread.isEmpty()) {
        CallFailure failure = CallFailure.lost(from.address + " closed the stream");
        backoff.failed(unread, from.address, failure, System.nanoTime());
      }
    } else if (event instanceof Event.Failed failed && streams.isOpen(failed.stream())) {
      lost(failed.stream(), failed.failure());
    }
    // Anything else is a wake-up, or an event of a stream that is already closed.
    return List.of();
  }

  private List<ConsumedRecord> readAndRequestNext(FetchStream from, FetchResponse response) {
    try {
      return read(from, response);
    } finally { // Even if this partition failed, because others share the stream.
      if (streams.isOpen(from) && !hasRest(from)) {
        from.requestOne();
      }
    }
  }

  /** Returns true if part of the current response is not decoded yet. */
  private boolean hasRest(FetchStream from) {
    return events.peekFirst() instanceof Event.Rest rest && rest.stream().equals(from);
  }

  private List<ConsumedRecord> read(FetchStream from, FetchResponse response) {
    TopicPartition partition = new TopicPartition(response.getTopic(), response.getPartition());
    ReadPosition position = positions.find(partition);
    if (position == null || !streams.isReader(from, partition)) {
      return List.of(); // The partition was removed, or another stream reads it.
    }
    position.identify(response.getTopicId());
    if (response.hasFilterTally()) {
      FilterTally tally = response.getFilterTally();
      filterCounts =
          filterCounts.plus(
              new FilterCounts(tally.getRecords(), tally.getMissing(), tally.getFailed()));
    }
    if (response.getFromFollower()) {
      routes.readFromFollower();
    }
    switch (response.getOutcomeCase()) {
      case BATCHES -> {
        return decode(from, position, response);
      }
      case RECORDS -> {
        backoff.reset(partition);
        return FetchDecoder.filtered(position, response);
      }
      case PROGRESS -> {
        backoff.reset(partition);
        position.readUpTo(response.getNextOffset(), -1);
      }
      case OUT_OF_RANGE -> outOfRange(from, position, response);
      case TOPIC_RECREATED -> topicRecreated(from, position);
      case ERROR -> partitionFailed(from, partition, CallFailure.of(response.getError()));
      // Bounded reads only. The stop offset is checked when the stream completes.
      case END_REACHED -> {
        backoff.reset(partition);
        positions.endReached(position, response);
      }
      // An unknown outcome from a newer node.
      case OUTCOME_NOT_SET -> throw unexpected(partition);
    }
    return List.of();
  }

  private FunesException unexpected(TopicPartition partition) {
    restart();
    return new FunesException(
        ErrorCode.INTERNAL, "unexpected response to a fetch from " + partition);
  }

  private List<ConsumedRecord> decode(
      FetchStream from, ReadPosition position, FetchResponse response) {
    long before = position.offset();
    FetchDecoder.Decoded decoded = FetchDecoder.batches(position, response);
    if (position.offset() > before) {
      backoff.reset(position.partition);
    }
    if (decoded.rest() != null) {
      events.addFirst(new Event.Rest(from, decoded.rest()));
    }
    if (decoded.corruption() != null) {
      corruptBatch(from, position, decoded.corruption());
    }
    return decoded.records();
  }

  /**
   * Fetches a corrupt batch again instead of skipping it. After a few seconds the node verifies the
   * data again, and then serves it from another replica.
   *
   * @throws FunesException CORRUPT_BATCH if the batch stays corrupt for the delivery timeout
   */
  private void corruptBatch(FetchStream from, ReadPosition position, InvalidBatchException e) {
    TopicPartition partition = position.partition;
    String message =
        "a batch of %s at or after offset %d is corrupt: %s"
            .formatted(partition, position.offset(), e.getMessage());
    restart();
    routes.invalidate(List.of(partition));
    backoff.failed(
        List.of(partition),
        from.address,
        new CallFailure(ErrorCode.CORRUPT_BATCH, message, e.field(), 0, true, false, 0, null, e),
        System.nanoTime());
  }

  private void outOfRange(FetchStream from, ReadPosition position, FetchResponse response) {
    TopicPartition partition = position.partition;
    long requested = response.getOutOfRange().getRequestedOffset();
    long start = response.getLogStartOffset();
    long end = response.getEndOffset();
    leave(partition);
    if (requested > end) {
      // A replica may be behind the leader: only the leader's end counts.
      ListedOffset listed =
          admin.listOffsets(Map.of(partition, new LogPosition.End())).get(partition);
      if (listed != null && requested <= listed.offset()) {
        CallFailure failure = CallFailure.lost("a replica of " + partition + " is behind");
        backoff.failed(List.of(partition), from.address, failure, System.nanoTime());
        return;
      }
    }
    switch (config.offsetReset()) {
      case START -> position.moveTo(start);
      case END -> position.moveTo(new ReadPosition.Unresolved.At(new LogPosition.End()));
      case ERROR -> throw new OffsetOutOfRangeException(partition, requested, start, end);
    }
  }

  private void topicRecreated(FetchStream from, ReadPosition position) {
    TopicPartition partition = position.partition;
    leave(partition);
    routes.invalidate(List.of(partition));
    if (waitsForTopics) {
      // The coordinator revokes the partition and assigns those of the new topic.
      CallFailure failure =
          CallFailure.lost("topic " + partition.topic() + " was deleted and re-created");
      backoff.failed(List.of(partition), from.address, failure, System.nanoTime());
      return;
    }
    backoff.reset(partition);
    // The stop offsets of a bounded read belong to the deleted topic, so it cannot continue.
    positions.topicRecreated(
        position, positions.isBounded() ? OffsetReset.ERROR : config.offsetReset());
  }

  /** Detaches a partition from its stream. A later poll may fetch it again. */
  private void leave(TopicPartition partition) {
    streams.leave(partition);
    mayLackStreams = true;
  }

  private void partitionFailed(FetchStream from, TopicPartition partition, CallFailure failure) {
    long now = System.nanoTime();
    routes.invalidate(List.of(partition));
    leave(partition);
    boolean retriable =
        switch (failure.code()) {
          case UNKNOWN_TOPIC, UNKNOWN_PARTITION ->
              waitsForTopics || backoff.failingNanos(partition, now) < UNKNOWN_TOPIC_GRACE_NANOS;
          default -> failure.isTransient();
        };
    if (!retriable) {
      throw failure.exception();
    }
    connections.failed(from.address); // Retry on another node.
    backoff.failed(List.of(partition), from.address, failure, now);
  }

  private void lost(FetchStream from, CallFailure failure) {
    long now = System.nanoTime();
    List<TopicPartition> unread =
        streams.remove(from).stream().filter(positions::isUnread).toList();
    routes.invalidate(unread);
    mayLackStreams = true;
    if (failure.isDenial() || (failure.fromNode() && !failure.isTransient())) {
      throw failure.exception();
    }
    connections.failed(from.address);
    if (failure.neverSent()) {
      routes.unreachable(from.address);
    }
    if (now - from.openedNanos > STEADY_NANOS) {
      backoff.reset(unread);
    }
    if (!unread.isEmpty()) {
      backoff.failed(unread, from.address, failure, now);
    }
  }

  @Override
  public void responded(FetchStream from, FetchResponse response) {
    events.add(new Event.Responded(from, response));
  }

  @Override
  public void completed(FetchStream from) {
    events.add(new Event.Completed(from));
  }

  @Override
  public void failed(FetchStream from, CallFailure failure) {
    events.add(new Event.Failed(from, failure));
  }
}
