package dev.funes.client;

import dev.funes.proto.v1.AssignedPartition;
import dev.funes.proto.v1.Assignment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Applies a group's assignments to a consumer. The consumer reads only its assigned partitions, and
 * commits the offsets of revoked ones before it releases them.
 *
 * <p>Only the consumer's thread uses it. It takes the coordinator's updates from the session during
 * polls.
 */
final class ConsumerMembership {
  // Bounds the delay of a wakeup while the membership is unconfirmed.
  private static final long CONFIRM_WAIT_MILLIS_MAX = 50;

  private final Consumer consumer;
  private final CoordinatorStream session;
  private final OffsetReset offsetReset;
  private final RebalanceListener listener;
  private final ReadPositions positions;
  private final Fetcher fetcher;
  private final GroupCommits commits;
  private @Nullable Assignment unapplied;
  private boolean paused;

  ConsumerMembership(
      Consumer consumer,
      CoordinatorStream session,
      ClientConfig config,
      GroupOptions options,
      RebalanceListener listener,
      ReadPositions positions,
      Fetcher fetcher) {
    this.consumer = consumer;
    this.session = session;
    this.offsetReset = config.offsetReset();
    this.listener = listener;
    this.positions = positions;
    this.fetcher = fetcher;
    this.commits = new GroupCommits(session, positions, options, fetcher::wake);
  }

  CoordinatorStream session() {
    return session;
  }

  GroupCommits commits() {
    return commits;
  }

  boolean isPaused() {
    return paused;
  }

  void awaitJoined(Duration timeout) {
    session.pollStarts(); // Waiting counts as polling: the member is not stuck.
    try {
      session.awaitJoined(timeout);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FunesException(ErrorCode.TIMEOUT, "interrupted while joining the group", e);
    } finally {
      session.pollEnds();
    }
  }

  void pollStarts() {
    session.pollStarts();
    commits.markReturnedProcessed();
  }

  void pollEnds() {
    session.pollEnds();
  }

  /** Returns the next records, or an empty list after a timeout or another event. */
  List<ConsumedRecord> next(long waitNanosMax) {
    if (isUnconfirmed(waitNanosMax)) {
      session.check();
      return List.of(); // The partitions may have been reassigned.
    }
    applyCoordinatorUpdates();
    commits.commitWhenDue();
    long wait = Math.min(waitNanosMax, commits.nanosUntilDue());
    if (paused) {
      fetcher.pause(wait);
      return List.of();
    }
    List<ConsumedRecord> records = fetcher.next(wait);
    return records.isEmpty() ? records : deliver(records);
  }

  private List<ConsumedRecord> deliver(List<ConsumedRecord> records) {
    try {
      return commits.deliver(records);
    } catch (FunesException e) {
      fetcher.moved(records.get(0).topicPartition()); // Fetch the records again.
      throw e;
    }
  }

  private boolean isUnconfirmed(long waitNanosMax) {
    try {
      long waitMillis = TimeUnit.NANOSECONDS.toMillis(waitNanosMax);
      return session.isUnconfirmed(Math.min(CONFIRM_WAIT_MILLIS_MAX, waitMillis));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FunesException(ErrorCode.TIMEOUT, "interrupted while waiting for records", e);
    }
  }

  private void applyCoordinatorUpdates() {
    if (session.takeRemoved() != null) {
      unapplied = null;
      try {
        lose(positions.partitions());
      } finally {
        session.start(); // Rejoins as a new member, unless the removal is permanent.
      }
    }
    session.check();
    Assignment newest = session.takeAssignment();
    if (newest != null) {
      unapplied = newest;
    }
    if (unapplied != null) {
      stopFetchingRemoved(unapplied);
      if (commits.commitBeforeRelease(revoked(unapplied))) {
        apply(unapplied); // If a listener throws, the next poll retries.
        unapplied = null;
      }
    }
  }

  /** Stops fetching lost and revoked partitions. The others continue during the commit. */
  private void stopFetchingRemoved(Assignment next) {
    lose(lost(next));
    Set<TopicPartition> revoked = revoked(next);
    positions
        .all()
        .forEach(position -> position.markRevoking(revoked.contains(position.partition)));
    fetcher.leave(revoked);
    fetcher.reassigned();
  }

  /**
   * Returns the held partitions that were removed without a revocation, or that another member may
   * have owned in between.
   */
  private Set<TopicPartition> lost(Assignment next) {
    Map<TopicPartition, AssignedPartition> assigned = assigned(next);
    Set<TopicPartition> toRelease = toRelease(next);
    Set<TopicPartition> lost = new TreeSet<>();
    for (ReadPosition position : positions.all()) {
      AssignedPartition current = assigned.get(position.partition);
      boolean isLost =
          current == null
              ? !toRelease.contains(position.partition)
              : current.getGrantedGeneration() > position.grantedGeneration();
      if (isLost) {
        lost.add(position.partition);
      }
    }
    return lost;
  }

  /** Returns the held partitions that the member must release. */
  private Set<TopicPartition> revoked(Assignment next) {
    Set<TopicPartition> revoked = toRelease(next);
    revoked.removeAll(assigned(next).keySet());
    revoked.retainAll(positions.partitions());
    return revoked;
  }

  private static Map<TopicPartition, AssignedPartition> assigned(Assignment next) {
    Map<TopicPartition, AssignedPartition> assigned = new HashMap<>();
    next.getPartitionsList()
        .forEach(
            each -> assigned.put(new TopicPartition(each.getTopic(), each.getPartition()), each));
    return assigned;
  }

  private static Set<TopicPartition> toRelease(Assignment next) {
    Set<TopicPartition> toRelease = new TreeSet<>();
    next.getRevokedList()
        .forEach(each -> toRelease.add(new TopicPartition(each.getTopic(), each.getPartition())));
    return toRelease;
  }

  private void apply(Assignment next) {
    revoke(revoked(next), toRelease(next));
    commits.generation(next.getGeneration());
    paused = next.getPaused();
    assign(assigned(next));
  }

  private void lose(Set<TopicPartition> partitions) {
    if (!partitions.isEmpty()) {
      stop(partitions);
      listener.onLost(consumer, partitions);
    }
  }

  private void revoke(Set<TopicPartition> partitions, Set<TopicPartition> toRelease) {
    try {
      if (!partitions.isEmpty()) {
        listener.onRevoked(consumer, partitions);
      }
    } finally {
      stop(partitions);
      session.release(toRelease);
    }
  }

  private void stop(Collection<TopicPartition> partitions) {
    positions.remove(partitions);
    fetcher.reassigned();
  }

  private void assign(Map<TopicPartition, AssignedPartition> assigned) {
    Set<TopicPartition> added = new TreeSet<>();
    assigned.forEach((partition, grant) -> {
      if (positions.find(partition) == null) {
        positions.add(position(partition, grant));
        added.add(partition);
      }
    });
    if (!added.isEmpty()) {
      commits.markDirty();
      fetcher.reassigned();
      callOnAssigned(added);
    }
  }

  private void callOnAssigned(Set<TopicPartition> added) {
    boolean notified = false;
    try {
      listener.onAssigned(consumer, added);
      notified = true;
    } finally {
      if (!notified) {
        stop(added); // The listener may need to seek, so read nothing until it has succeeded.
      }
    }
  }

  private ReadPosition position(TopicPartition partition, AssignedPartition grant) {
    LogPosition place =
        offsetReset == OffsetReset.END ? new LogPosition.End() : new LogPosition.Start();
    ReadPosition position = new ReadPosition(partition, new ReadPosition.Unresolved.At(place));
    position.identify(grant.getTopicId());
    position.granted(
        grant.getGrantedGeneration(), grant.hasStoredOffset() ? grant.getStoredOffset() : -1);
    if (grant.hasStoredOffset()) {
      position.moveTo(grant.getStoredOffset());
    }
    return position;
  }

  /**
   * Commits the processed records and releases all partitions. A dynamic member leaves the group.
   */
  void close() {
    List<TopicPartition> held = new ArrayList<>(new TreeSet<>(positions.partitions()));
    session.pollStarts(); // Keeps the heartbeats going during the commit.
    try {
      fetcher.leave(held);
      commits.commitBeforeLeaving(); // Slow if the coordinator is unavailable.
      if (!held.isEmpty() && session.isConfirmed()) {
        listener.onRevoked(consumer, held);
      } else if (!held.isEmpty()) {
        listener.onLost(consumer, held);
      }
    } finally {
      session.close();
      stop(held);
    }
  }
}
