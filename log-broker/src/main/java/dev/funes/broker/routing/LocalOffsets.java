package dev.funes.broker.routing;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.broker.OffsetResult.Failed;
import dev.funes.broker.OffsetResult.Found;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.log.CorruptSegmentException;
import dev.funes.log.PartitionLog;
import dev.funes.log.UnmappedRead;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.node.Replica;
import dev.funes.replication.remote.NotCachedException;
import dev.funes.replication.remote.RemoteReadException;
import java.io.UncheckedIOException;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Looks up offsets in this node's replicas. Thread-safe. */
final class LocalOffsets {
  /** Shorter than the timeout of a forwarded request. */
  private static final long STORE_WAIT_MILLIS = 4_000;

  private final Replica replica;
  private final Executor executor;

  LocalOffsets(Replica replica, Executor executor) {
    this.executor = executor;
    this.replica = replica;
  }

  /**
   * Never fails: the other queries of a request still need their results.
   *
   * @param synced the Raft group whose read barrier the caller has passed
   */
  CompletableFuture<OffsetResult> lookUp(OffsetQuery query, RaftGroupId synced) {
    return lookUp(
        query, synced, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STORE_WAIT_MILLIS));
  }

  /** Repeats the lookup whenever a download from the object store has ended. */
  private CompletableFuture<OffsetResult> lookUp(
      OffsetQuery query, RaftGroupId synced, long deadlineNanos) {
    long leftNanos = deadlineNanos - System.nanoTime();
    try {
      return CompletableFuture.completedFuture(attempt(query, synced, leftNanos > 0));
    } catch (NotCachedException e) {
      return e.ready()
          .thenApply(_ -> true)
          .completeOnTimeout(false, leftNanos, TimeUnit.NANOSECONDS)
          .thenComposeAsync(_ -> lookUp(query, synced, deadlineNanos), executor)
          .exceptionally(failure -> new Failed(BrokerErrors.from(failure)));
    }
  }

  private OffsetResult attempt(OffsetQuery query, RaftGroupId synced, boolean mayWait) {
    try {
      return inPartition(query, synced, mayWait);
    } catch (NotCachedException e) {
      throw e;
    } catch (IllegalStateException | UncheckedIOException e) { // Closed meanwhile, or not readable.
      UnmappedRead.recover();
      return new Failed(
          BrokerErrors.unavailable("the replica on this node cannot be read: " + e.getMessage()));
    } catch (RuntimeException e) {
      return new Failed(BrokerErrors.from(e));
    }
  }

  private OffsetResult inPartition(OffsetQuery query, RaftGroupId synced, boolean mayWait) {
    Topic topic = replica.view().topic(query.topic());
    if (topic == null || !topic.hasPartition(query.partition())) {
      return new Failed(BrokerErrors.unknownTopic(query.topic()));
    }
    PartitionId id = topic.partition(query.partition());
    DataGroup group = replica.dataGroup(replica.placement().raftGroupOf(id));
    if (group == null) {
      return new Failed(
          BrokerErrors.unavailable("this node no longer has a replica of the partition"));
    }
    // In this order, because a partition is closed before its log is dropped, and opened after it
    // arrives.
    boolean wasClosed = group.moves().isClosed(id);
    PartitionLog log = group.log(id);
    if (wasClosed || group.moves().isClosed(id) || !group.id().equals(synced)) {
      return new Failed(BrokerErrors.PARTITION_MOVING);
    }
    if (query.position() instanceof OffsetQuery.EarliestPendingUpload
        && (replica.tieredStorage() == null || !topic.localRetention().isOn())) {
      return new Found(-1);
    }
    if (log == null) { // Nothing was ever written.
      return query.position() instanceof OffsetQuery.Unread
          ? new Found(0, OptionalLong.empty(), OptionalLong.of(0))
          : new Found(0);
    }
    IsolatedLog isolated = IsolatedLog.of(replica, group, id, log, query.isolation());
    try {
      Found found = find(isolated, query.position());
      return query.position() instanceof OffsetQuery.AtTime
              || query.position() instanceof OffsetQuery.MaxTimestamp
          ? RecordSearch.withLeaderEpoch(isolated, found)
          : found;
    } catch (NotCachedException | RemoteReadException e) {
      if (mayWait && e instanceof NotCachedException) {
        throw e;
      }
      return new Failed(BrokerErrors.unavailable(String.valueOf(e.getMessage())));
    } catch (CorruptSegmentException e) {
      // A retry succeeds once this replica is repaired or another one leads.
      replica.scrubber().suspect(id, log, e.corruption().offset());
      return new Failed(BrokerErrors.corrupt(e.corruption()));
    }
  }

  static Found find(IsolatedLog log, OffsetQuery.Position position) {
    return switch (position) {
      case OffsetQuery.Earliest() -> new Found(log.log().logStartOffset());
      case OffsetQuery.Latest() -> new Found(log.log().endOffset());
      case OffsetQuery.Stable() -> new Found(log.log().stableOffset());
      case OffsetQuery.EarliestLocal() -> new Found(log.log().localStartOffset());
      case OffsetQuery.TierEnd() -> new Found(log.log().tier().endOffset());
      case OffsetQuery.EarliestPendingUpload() ->
          new Found(Math.max(log.log().tier().endOffset(), log.log().logStartOffset()));
      case OffsetQuery.AtTime(long millis) -> RecordSearch.atTime(log, millis);
      case OffsetQuery.MaxTimestamp() -> RecordSearch.withMaxTimestamp(log);
      case OffsetQuery.AtOffset(long offset) -> RecordSearch.atOffset(log, offset);
      case OffsetQuery.Unread(long offset, long until) -> {
        long end = Math.min(until, log.end());
        Found first = RecordSearch.firstUnread(log, offset);
        long records = RecordCounts.between(log, first.offset(), end);
        yield new Found(first.offset(), first.timestampMillis(), OptionalLong.of(records));
      }
      case OffsetQuery.Shift(long offset, long records) -> {
        long shifted = RecordCounts.shift(log, offset, records);
        Found first = RecordSearch.atOffset(log, shifted);
        yield first.offset() == shifted ? first : new Found(shifted);
      }
    };
  }
}
