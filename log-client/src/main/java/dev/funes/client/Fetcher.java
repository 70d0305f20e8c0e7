package dev.funes.client;

import dev.funes.proto.v1.FetchResponse;
import dev.funes.record.InvalidBatchException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps Fetch streams open from the positions of a consumer, and gives it the records that come.
 * Partitions may come and go: those that stay are read on without a pause. When a stream fails, its
 * partitions are read through another.
 *
 * <p>Only the consumer's thread uses it, except for {@link #wake()}.
 */
final class Fetcher implements FetchStream.Events {
  // A stream that has lasted so long has worked: what ends it is a new failure.
  private static final long STEADY_NANOS = TimeUnit.SECONDS.toNanos(1);
  // A node may hear of a new topic a moment after its creation was acknowledged.
  private static final long UNKNOWN_TOPIC_GRACE_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long RESOLVE_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  // Each time partitions come there is one more for each node, until somebody tidies up.
  private static final int STREAMS_MAX = 16;

  private sealed interface Event {
    record Responded(FetchStream stream, FetchResponse response) implements Event {}

    /** What was not decoded yet of a response. */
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
  // Some partition may have no stream; to look costs time for each one.
  private boolean mayMissStreams = true;
  private boolean waitsForTopics;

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

  /** Nothing that is under way is wanted any more. */
  void restart() {
    streams.cancelAll();
    events.removeIf(event -> !(event instanceof Event.Woken));
    mayMissStreams = true;
  }

  /** Partitions have come or gone; those that stayed are read on. */
  void reassigned() {
    streams.retain(positions.partitions());
    mayMissStreams = true;
  }

  /** These are not read any more, although they are still assigned for the moment. */
  void leave(Collection<TopicPartition> partitions) {
    partitions.forEach(this::leave);
  }

  /** The position of this partition was changed by somebody else. */
  void moved(TopicPartition partition) {
    streams.cancelReaderOf(partition);
    mayMissStreams = true;
  }

  /** A topic that is not there is no failure: somebody else will take its partitions away. */
  void waitForTopics(boolean enabled) {
    waitsForTopics = enabled;
  }

  /** Ends the wait of the consumer's thread. From any thread. */
  void wake() {
    events.add(new Event.Woken());
  }

  /** The next records; none when something else than records has come, or nothing in time. */
  List<ConsumedRecord> next(long waitNanosMax) {
    long now = System.nanoTime();
    if (streams.count() > 0 && !positions.isBounded() && routes.isRefreshDue(now)) {
      List<TopicPartition> read = positions.unread();
      read = read.stream().filter(streams::hasReader).toList();
      // An idle stream delivers nothing that would end an earlier failure of its partitions.
      backoff.reset(streams.readSince(now - STEADY_NANOS));
      streams.cancelUnlike(routes.refresh(read, now));
      mayMissStreams = true;
    }
    long wait = waitNanosMax;
    if (mayMissStreams) {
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

  /** False when a topic is not there that somebody else will take away. */
  private boolean resolve() {
    try {
      positions.resolve();
      return true;
    } catch (FunesException e) {
      boolean gone = e.code() == ErrorCode.UNKNOWN_TOPIC || e.code() == ErrorCode.UNKNOWN_PARTITION;
      if (gone && waitsForTopics) {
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

  /** Returns how long to wait before there is more to open. */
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
    mayMissStreams = wait < Long.MAX_VALUE;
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
    nodes.forEach(
        (address, read) ->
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
    return switch (event) {
      case Event.Responded(FetchStream from, FetchResponse response) when streams.isOpen(from) -> {
        connections.succeeded(from.address);
        yield readAndAsk(from, response);
      }
      case Event.Rest(FetchStream from, FetchResponse response) when streams.isOpen(from) ->
          readAndAsk(from, response);
      case Event.Completed(FetchStream from) when streams.isOpen(from) -> {
        // The replica was behind the end that we were told, or partitions have failed.
        List<TopicPartition> unread =
            streams.remove(from).stream().filter(positions::isUnread).toList();
        mayMissStreams = true;
        if (!unread.isEmpty()) {
          CallFailure failure = CallFailure.lost(from.address + " closed the stream");
          backoff.failed(unread, from.address, failure, System.nanoTime());
        }
        yield List.of();
      }
      case Event.Failed(FetchStream from, CallFailure failure) when streams.isOpen(from) -> {
        lost(from, failure);
        yield List.of();
      }
      // A wake-up, or an event of a stream that is already closed.
      default -> List.of();
    };
  }

  private List<ConsumedRecord> readAndAsk(FetchStream from, FetchResponse response) {
    try {
      return read(from, response);
    } finally { // Also when one partition has failed: others are on the same stream.
      if (streams.isOpen(from) && !hasRest(from)) {
        from.requestOne();
      }
    }
  }

  /** Whether a part of the response at hand is still to be decoded. */
  private boolean hasRest(FetchStream from) {
    return events.peekFirst() instanceof Event.Rest rest && rest.stream().equals(from);
  }

  private List<ConsumedRecord> read(FetchStream from, FetchResponse response) {
    TopicPartition partition = new TopicPartition(response.getTopic(), response.getPartition());
    ReadPosition position = positions.find(partition);
    if (position == null || !streams.isReader(from, partition)) {
      return List.of(); // Of a partition that went, or that another stream reads.
    }
    position.identify(response.getTopicId());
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
      // Bounded reading only; whether it is the end that we want shows when the stream completes.
      case END_REACHED -> {
        backoff.reset(partition);
        positions.endReached(position, response);
      }
      // A newer node's outcome is not understood.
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
   * Nothing is skipped: it is asked for again. A node looks again at what it has not looked at for
   * some seconds, and then has another one answer.
   *
   * @throws FunesException with CORRUPT_BATCH when that did not help for the delivery timeout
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
      // The coordinator takes the partition away and assigns those of the new topic.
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

  /** Nothing more comes for this partition; it may be tried again. */
  private void leave(TopicPartition partition) {
    streams.leave(partition);
    mayMissStreams = true;
  }

  private void partitionFailed(FetchStream from, TopicPartition partition, CallFailure failure) {
    long now = System.nanoTime();
    routes.invalidate(List.of(partition));
    leave(partition);
    boolean mayPass =
        switch (failure.code()) {
          case UNKNOWN_TOPIC, UNKNOWN_PARTITION ->
              waitsForTopics || backoff.failingNanos(partition, now) < UNKNOWN_TOPIC_GRACE_NANOS;
          default -> failure.isTransient();
        };
    if (!mayPass) {
      throw failure.exception();
    }
    connections.failed(from.address); // Another node may do better.
    backoff.failed(List.of(partition), from.address, failure, now);
  }

  private void lost(FetchStream from, CallFailure failure) {
    long now = System.nanoTime();
    List<TopicPartition> unread =
        streams.remove(from).stream().filter(positions::isUnread).toList();
    routes.invalidate(unread);
    mayMissStreams = true;
    if (failure.isDenial() || (failure.fromNode() && !failure.isTransient())) {
      throw failure.exception();
    }
    connections.failed(from.address);
    if (failure.surelyUnsent()) {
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
