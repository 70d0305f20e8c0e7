package dev.funes.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a group member commits, and which offsets. At most one commit is in flight, so
 * commits are never reordered.
 *
 * <p>Only the consumer's thread uses it.
 */
final class GroupCommits {
  private static final Logger LOG = LoggerFactory.getLogger(GroupCommits.class);

  /** Keyed by position, because a partition gets a new one when it is assigned again. */
  private record InFlightCommit(CompletableFuture<Void> done, Map<ReadPosition, Long> offsets) {}

  private final CoordinatorStream session;
  private final ReadPositions positions;
  private final Delivery delivery;
  private final long intervalNanos;
  private final Runnable onResponse;
  private @Nullable InFlightCommit inFlight;
  private @Nullable ReadPosition lastReturned;
  private List<CommittedOffset> lastBeforeRelease = List.of();
  // True if an offset may be uncommitted. Avoids scanning all partitions in every poll.
  private boolean mayHaveWork;
  private long lastCommitNanos = System.nanoTime();
  private long generation;

  /**
   * @param onResponse called on any thread when a commit completes
   */
  GroupCommits(
      CoordinatorStream session,
      ReadPositions positions,
      GroupOptions options,
      Runnable onResponse) {
    this.session = session;
    this.positions = positions;
    this.delivery = options.delivery();
    this.intervalNanos = options.commitInterval().toNanos();
    this.onResponse = onResponse;
  }

  /** Sets the generation for commits, which is that of the last applied assignment. */
  void generation(long newest) {
    generation = newest;
  }

  long generation() {
    return generation;
  }

  void markDirty() {
    mayHaveWork = true;
  }

  /**
   * Tracks the records that a poll is about to return. At-most-once delivery commits them first,
   * and returns none if the partition is lost.
   */
  List<ConsumedRecord> deliver(List<ConsumedRecord> records) {
    ReadPosition position = positions.of(records.get(0).topicPartition());
    long first = records.get(0).offset();
    if (delivery == Delivery.AT_MOST_ONCE) {
      return commitBefore(position, first) ? records : List.of();
    }
    position.deliver(first);
    lastReturned = position;
    mayHaveWork = true;
    return records;
  }

  private boolean commitBefore(ReadPosition position, long first) {
    try {
      commitAndWait(List.of(position.toCommit()));
      return true;
    } catch (CommitFencedException e) {
      return false; // Another member owns the partition. The coordinator will report that.
    } catch (FunesException e) {
      if (isTopicDeleted(e)) {
        return false;
      }
      position.moveTo(first); // Rewind, because the records were not returned.
      throw e;
    }
  }

  /** Marks the records of the previous poll as processed. */
  void markReturnedProcessed() {
    if (lastReturned != null) {
      lastReturned.markProcessed();
      lastReturned = null;
    }
  }

  /** Starts a commit if one is due. Call it during a poll, before any records are returned. */
  void commitWhenDue() {
    takeResponse();
    if (nanosUntilDue() > 0) {
      return;
    }
    List<CommittedOffset> offsets = uncommitted(positions.all());
    mayHaveWork = false;
    if (!offsets.isEmpty()) {
      mayHaveWork = true; // Until the commit is acknowledged.
      begin(offsets);
    }
  }

  /** Returns the time until {@link #commitWhenDue()} has work. */
  long nanosUntilDue() {
    if (delivery != Delivery.AT_LEAST_ONCE || !mayHaveWork || inFlight != null) {
      return Long.MAX_VALUE;
    }
    return Math.max(0, lastCommitNanos + intervalNanos - System.nanoTime());
  }

  private static List<CommittedOffset> uncommitted(Collection<ReadPosition> positions) {
    List<CommittedOffset> offsets = new ArrayList<>();
    for (ReadPosition position : positions) {
      if (position.isUncommitted()) {
        offsets.add(position.toCommit());
      }
    }
    return offsets;
  }

  private void begin(Collection<CommittedOffset> offsets) {
    lastCommitNanos = System.nanoTime();
    Map<ReadPosition, Long> byPosition = new HashMap<>();
    for (CommittedOffset offset : offsets) {
      ReadPosition position = positions.find(offset.partition());
      if (position != null) {
        byPosition.put(position, offset.offset());
      }
    }
    CompletableFuture<Void> done = session.commit(generation, positions.withTopicIds(offsets));
    inFlight = new InFlightCommit(done, byPosition);
    var unused = done.whenComplete((response, thrown) -> onResponse.run());
  }

  /** Handles a completed commit. After a transient failure, the next commit covers its offsets. */
  private void takeResponse() {
    InFlightCommit completed = inFlight;
    if (completed == null || !completed.done.isDone()) {
      return;
    }
    inFlight = null;
    try {
      completed.done.join();
      completed.offsets.forEach(ReadPosition::committed);
    } catch (CompletionException e) {
      if (e.getCause() instanceof FunesException failure && isPermanent(failure)) {
        throw failure.rethrowable();
      }
      LOG.debug("offset commit failed and will be retried: {}", e.getMessage());
    }
  }

  private static boolean isPermanent(FunesException failure) {
    return !(failure instanceof CommitFencedException)
        && !isTopicDeleted(failure)
        && failure.code() != ErrorCode.TIMEOUT
        && failure.code() != ErrorCode.CLOSED;
  }

  /** Returns true if a topic was deleted, in which case the coordinator revokes its partitions. */
  private static boolean isTopicDeleted(FunesException failure) {
    return failure.code() == ErrorCode.UNKNOWN_TOPIC
        || failure.code() == ErrorCode.UNKNOWN_PARTITION;
  }

  /**
   * Starts committing the offsets of revoked partitions, and returns true once that has finished.
   * It makes one attempt; after a failure the next owner reads the records again.
   */
  boolean commitBeforeRelease(Collection<TopicPartition> partitions) {
    if (delivery != Delivery.AT_LEAST_ONCE || partitions.isEmpty()) {
      return true;
    }
    try {
      takeResponse();
    } catch (FunesException e) {
      LOG.warn("offset commit failed: {}", e.getMessage());
    }
    if (inFlight != null) {
      return false;
    }
    List<CommittedOffset> offsets = uncommitted(partitions.stream().map(positions::of).toList());
    if (offsets.isEmpty() || offsets.equals(lastBeforeRelease)) {
      lastBeforeRelease = List.of();
      return true;
    }
    lastBeforeRelease = offsets;
    begin(offsets);
    return false;
  }

  /** Commits the processed records. After a failure the next owner reads them again. */
  void commitBeforeLeaving() {
    if (delivery != Delivery.AT_LEAST_ONCE) {
      return;
    }
    try {
      awaitInFlight();
      List<CommittedOffset> offsets = uncommitted(positions.all());
      if (!offsets.isEmpty()) {
        commitAndWait(offsets);
      }
    } catch (FunesException e) {
      LOG.warn("offset commit failed before releasing partitions: {}", e.getMessage());
    }
  }

  /** Commits offsets in the current generation, and blocks until they are durable. */
  void commitAndWait(Collection<CommittedOffset> offsets) {
    awaitInFlight();
    begin(offsets);
    InFlightCommit started = inFlight;
    if (started != null) {
      try {
        started.done.get();
        started.offsets.forEach(ReadPosition::committed);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new FunesException(ErrorCode.TIMEOUT, "interrupted while committing", e);
      } catch (ExecutionException e) {
        throw e.getCause() instanceof FunesException failure
            ? failure.rethrowable()
            : new FunesException(ErrorCode.INTERNAL, "offset commit failed", e.getCause());
      } finally {
        inFlight = null;
      }
    }
  }

  private void awaitInFlight() {
    if (inFlight != null) {
      var unused =
          inFlight
              .done
              .handle((response, thrown) -> true)
              .join(); // Bounded by the request timeout.
      takeResponse();
    }
  }

  /** Marks all returned records as processed and commits them. */
  void commitReturned() {
    markReturnedProcessed();
    List<CommittedOffset> offsets = new ArrayList<>();
    for (ReadPosition position : positions.all()) {
      if (position.isResolved()) {
        offsets.add(position.toCommit());
      }
    }
    if (!offsets.isEmpty()) {
      commitAndWait(offsets);
    }
  }

  /** Commits offsets that the application chose. */
  void commit(Map<TopicPartition, Long> offsets) {
    List<CommittedOffset> list = new ArrayList<>();
    offsets.forEach((partition, offset) -> list.add(CommittedOffset.of(partition, offset)));
    if (list.isEmpty()) {
      return;
    }
    commitAndWait(list);
    offsets.forEach((partition, offset) -> {
      ReadPosition position = positions.find(partition);
      if (position != null) {
        position.markProcessed(offset);
      }
    });
  }
}
