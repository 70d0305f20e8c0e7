package dev.funes.broker.routing;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerException;
import dev.funes.broker.Errors;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.broker.OffsetResult.Failed;
import dev.funes.broker.OffsetResult.Found;
import dev.funes.broker.PeerClient;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.log.CorruptSegmentException;
import dev.funes.log.Corruption;
import dev.funes.log.PartitionLog;
import dev.funes.record.RecordBatch;
import dev.funes.replication.node.Replica;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Looks up offsets on the partition leaders. A leader has applied everything that was acknowledged;
 * a follower may lag.
 */
public final class OffsetLookup {
  private final Replica replica;
  private final Topics topics;
  private final Leaders leaders;
  private final Barriers barriers;

  OffsetLookup(Replica replica, Topics topics, Leaders leaders, Barriers barriers) {
    this.replica = replica;
    this.topics = topics;
    this.leaders = leaders;
    this.barriers = barriers;
  }

  /** Returns one result per query, in order. Never fails. */
  public CompletableFuture<List<OffsetResult>> list(
      List<OffsetQuery> queries, boolean forwarded, PeerClient peers) {
    List<CompletableFuture<NodeId>> nodes =
        queries.stream().map(partition -> node(partition, forwarded)).toList();
    return allOf(nodes).thenCompose(_ -> ask(queries, nodes, peers));
  }

  /** Returns the end offset of a partition, or fails with a {@link BrokerException}. */
  public CompletableFuture<Long> end(String topic, int partition, PeerClient peers) {
    return list(List.of(OffsetQuery.latest(topic, partition)), false, peers)
        .thenApply(found -> found.getFirst().offset());
  }

  /** Finds the leader of the partition. */
  private CompletableFuture<NodeId> node(OffsetQuery query, boolean forwarded) {
    try {
      return topics
          .find(query.topic(), 0, query.partition())
          .thenApply(
              topic -> {
                PartitionId partition = Topics.partition(topic, query.partition());
                NodeId leader = leaders.of(topics.raftGroup(partition));
                boolean localOnly =
                    forwarded || query.position() instanceof OffsetQuery.MaxTimestamp;
                if (leader == null || (localOnly && !leaders.isSelf(leader))) {
                  throw new BrokerException(Errors.notLeader(replica.placement(), leader));
                }
                return leader;
              });
    } catch (BrokerException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletableFuture<List<OffsetResult>> ask(
      List<OffsetQuery> queries, List<CompletableFuture<NodeId>> nodes, PeerClient peers) {
    OffsetResult[] found = new OffsetResult[queries.size()];
    Map<RaftGroupId, List<Integer>> here = new HashMap<>();
    Map<NodeId, List<Integer>> elsewhere = new HashMap<>();
    for (int i = 0; i < found.length; i++) {
      CompletableFuture<NodeId> node = nodes.get(i);
      if (node.isCompletedExceptionally()) {
        found[i] = new Failed(Errors.from(node.exceptionNow()));
      } else if (leaders.isSelf(node.join())) {
        here.computeIfAbsent(raftGroup(queries.get(i)), _ -> new ArrayList<>()).add(i);
      } else {
        elsewhere.computeIfAbsent(node.join(), _ -> new ArrayList<>()).add(i);
      }
    }
    List<CompletableFuture<Void>> calls = new ArrayList<>();
    here.forEach((group, indexes) -> calls.add(lookUpHere(group, queries, indexes, found)));
    elsewhere.forEach((node, indexes) -> calls.add(lookUpOn(node, queries, indexes, found, peers)));
    return allOf(calls).thenApply(_ -> List.of(found));
  }

  /** Uses a read barrier, so that a deposed leader cannot return a stale offset. */
  private CompletableFuture<Void> lookUpHere(
      RaftGroupId group, List<OffsetQuery> queries, List<Integer> indexes, OffsetResult[] found) {
    return barriers
        .read(group)
        .handle(
            (_, failure) -> {
              for (int index : indexes) {
                found[index] =
                    failure != null ? new Failed(Errors.from(failure)) : lookUp(queries.get(index));
              }
              return null;
            });
  }

  private CompletableFuture<Void> lookUpOn(
      NodeId node,
      List<OffsetQuery> queries,
      List<Integer> indexes,
      OffsetResult[] found,
      PeerClient peers) {
    return peers
        .listOffsets(node, indexes.stream().map(queries::get).toList())
        .handle(
            (results, failure) -> {
              for (int i = 0; i < indexes.size(); i++) {
                int index = indexes.get(i);
                found[index] = failure != null ? new Failed(Errors.from(failure)) : results.get(i);
                if (found[index] instanceof Failed(BrokerError error)) {
                  OffsetQuery query = queries.get(index);
                  leaders.learn(query.topic(), query.partition(), node, error);
                }
              }
              return null;
            });
  }

  /** The topic was found a moment ago; when it has gone since, any raft group will do. */
  private RaftGroupId raftGroup(OffsetQuery query) {
    Topic topic = replica.view().topic(query.topic());
    return topic == null || !topic.hasPartition(query.partition())
        ? RaftGroupId.METADATA
        : topics.raftGroup(topic.partition(query.partition()));
  }

  /** Never throws: the other queries still need their results. */
  private OffsetResult lookUp(OffsetQuery query) {
    try {
      return local(query);
    } catch (IllegalStateException | UncheckedIOException e) { // Closed meanwhile, or not readable.
      return new Failed(
          Errors.unavailable("the replica on this node cannot be read: " + e.getMessage()));
    } catch (RuntimeException e) {
      return new Failed(Errors.from(e));
    }
  }

  private OffsetResult local(OffsetQuery query) {
    Topic topic = replica.view().topic(query.topic());
    if (topic == null || !topic.hasPartition(query.partition())) {
      return new Failed(Errors.unknownTopic(query.topic()));
    }
    PartitionId id = topic.partition(query.partition());
    PartitionLog log = replica.log(id);
    if (log == null) {
      return new Found(0); // Nothing was ever written.
    }
    return switch (query.position()) {
      case OffsetQuery.Earliest() -> new Found(log.logStartOffset());
      case OffsetQuery.Latest() -> new Found(log.endOffset());
      case OffsetQuery.Stable() -> new Found(log.stableOffset());
      case OffsetQuery.Unread(long offset) -> recordAtOffset(id, log, offset);
      case OffsetQuery.AtTime(long millis) ->
          recordByTime(id, log, () -> log.findByTimestamp(millis));
      case OffsetQuery.MaxTimestamp() -> recordByTime(id, log, log::findMaxTimestamp);
      case OffsetQuery.AtOffset(long offset) -> recordAtOffset(id, log, offset);
    };
  }

  private OffsetResult recordByTime(
      PartitionId id, PartitionLog log, Supplier<PartitionLog.@Nullable TimestampHit> search) {
    try {
      PartitionLog.TimestampHit hit = search.get();
      return hit == null
          ? new Found(log.endOffset())
          : new Found(hit.offset(), OptionalLong.of(hit.timestampMillis()));
    } catch (CorruptSegmentException e) {
      return corrupt(id, log, e.corruption());
    }
  }

  private OffsetResult recordAtOffset(PartitionId id, PartitionLog log, long offset) {
    long from = Math.max(offset, log.logStartOffset());
    PartitionLog.Fetch fetch = log.fetch(from, 1);
    if (fetch instanceof PartitionLog.Fetch.Corrupt(Corruption corruption)) {
      return corrupt(id, log, corruption);
    }
    if (fetch instanceof PartitionLog.Fetch.Batches(long _, ByteBuffer bytes, long _, var _)) {
      List<Found> first = new ArrayList<>(1);
      for (RecordBatch batch : RecordBatch.split(bytes)) {
        // One record at a time: a few compressed bytes can expand to many records.
        batch.forEachWhile(
            RecordBatch.UNCOMPRESSED_BYTES_MAX,
            each -> {
              if (each.offset() >= from) {
                first.add(new Found(each.offset(), OptionalLong.of(each.timestampMillis())));
              }
              return first.isEmpty();
            });
        if (!first.isEmpty()) {
          return first.getFirst();
        }
      }
    }
    return new Found(log.endOffset());
  }

  /** A retry succeeds once this replica is repaired or another one leads. */
  private OffsetResult corrupt(PartitionId id, PartitionLog log, Corruption corruption) {
    replica.scrubber().suspect(id, log, corruption.offset());
    return new Failed(Errors.corrupt(corruption));
  }

  /** Completes normally once all futures have completed or failed. */
  private static CompletableFuture<Void> allOf(List<? extends CompletableFuture<?>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
        .exceptionally(_ -> null);
  }
}
