package dev.funes.broker.log;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.FetchRange;
import dev.funes.broker.FetchResult;
import dev.funes.broker.FetchSession;
import dev.funes.broker.FetchSpec;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.PeerClient;
import dev.funes.broker.PeerClient.RemoteFetch;
import dev.funes.broker.RequestContext;
import dev.funes.broker.routing.TopicResolver;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.replication.node.Replica;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds the partitions of a fetch on this node or on others, asks their leaders for the end offsets
 * where needed, and then starts the {@link FetchPump}.
 */
final class RoutingFetch implements FetchSession {
  /** Keeps a forwarded fetch small, because many may wait for clients that do not read. */
  private static final int REMOTE_RESPONSE_BYTES_MAX = 256 << 10;

  /** A fetch that needs a leader waits up to five seconds for one. */
  private static final int LEADER_TRIES_MAX = 50;

  private static final int LEADER_WAIT_MILLIS = 100;

  /** Where a partition is read. */
  private sealed interface Source {
    record Known(FetchResult response) implements Source {}

    record Local(PartitionReader reader) implements Source {}

    record Remote(FetchRange range, NodeId node) implements Source {}
  }

  /** Where a partition ends on its leader: for this fetch, and with any open transactions. */
  private record Ends(long readable, long log) {}

  private final LogContext log;
  private final RequestContext context;
  private final FetchSpec spec;
  private final FetchPump pump;
  private final Executor later;

  RoutingFetch(LogContext log, RequestContext context, FetchSpec spec, FetchPump pump) {
    this.log = log;
    this.context = context;
    this.spec = spec;
    this.pump = pump;
    this.later =
        CompletableFuture.delayedExecutor(
            LEADER_WAIT_MILLIS, TimeUnit.MILLISECONDS, log.executor());
  }

  @Override
  public int unsentBytesMax() {
    return pump.unsentBytesMax();
  }

  @Override
  public void onReady() {
    pump.wake();
  }

  @Override
  public void cancel() {
    pump.cancel();
  }

  @Override
  public void start() {
    log.replica().addPartitionListener(pump);
    List<CompletableFuture<Source>> sources = spec.ranges().stream().map(this::find).toList();
    var _ =
        CompletableFuture.allOf(sources.toArray(CompletableFuture<?>[]::new))
            .thenRun(() -> begin(sources.stream().map(CompletableFuture::join).toList()));
  }

  private void begin(List<Source> sources) {
    List<FetchResult> known = new ArrayList<>();
    List<PartitionReader> local = new ArrayList<>();
    Map<NodeId, List<FetchRange>> remote = new HashMap<>();
    for (Source source : sources) {
      switch (source) {
        case Source.Known(FetchResult result) -> known.add(result);
        case Source.Local(PartitionReader reader) -> local.add(reader);
        case Source.Remote(FetchRange range, NodeId node) ->
            remote.computeIfAbsent(node, _ -> new ArrayList<>()).add(range);
      }
    }
    List<RemoteFetch> proxies = new ArrayList<>();
    remote.forEach((node, ranges) -> {
      try {
        proxies.add(forward(node, ranges));
      } catch (BrokerException e) {
        ranges.forEach(range -> known.add(FetchResult.failed(range, e.error())));
      }
    });
    pump.start(known, local, proxies, this::tryForward);
  }

  private RemoteFetch forward(NodeId node, List<FetchRange> ranges) {
    int bytes = Math.min(FetchSpecs.responseBytesMax(spec), REMOTE_RESPONSE_BYTES_MAX);
    return context
        .peers()
        .fetch(
            node,
            new FetchSpec(
                ranges,
                spec.follow(),
                bytes,
                spec.decoded(),
                spec.filter(),
                spec.isolation(),
                /* prefersLeader= */ false,
                context.connection().host(),
                spec.selector(),
                spec.times()),
            new PeerClient.FetchEvents() {
              @Override
              public void changed() {
                pump.wake();
              }

              @Override
              public void failed(String topic, int partition, BrokerError error) {
                log.leaders().learn(topic, partition, node, error);
              }
            });
  }

  private @Nullable RemoteFetch tryForward(NodeId node, List<FetchRange> ranges) {
    try {
      return forward(node, ranges);
    } catch (BrokerException e) {
      return null;
    }
  }

  /** Never fails: an error becomes the result of its partition. */
  private CompletableFuture<Source> find(FetchRange range) {
    return log.topics()
        .find(range.topic(), range.topicId(), range.partition())
        .thenCompose(topic -> find(range, topic))
        .exceptionally(
            failure -> new Source.Known(FetchResult.failed(range, BrokerErrors.from(failure))));
  }

  private CompletableFuture<Source> find(FetchRange range, Topic topic) {
    PartitionId id = TopicResolver.partition(topic, range.partition());
    if (TopicResolver.isRecreated(topic, range.topicId())) {
      return CompletableFuture.completedFuture(
          new Source.Known(FetchResult.of(range, new FetchResult.TopicRecreated())));
    }
    RaftGroupId group = log.topics().raftGroup(id);
    Replica replica = log.replica();
    if (!replica.isHere(group)) {
      return CompletableFuture.completedFuture(remote(range, group));
    }

    NodeId leader = spec.prefersLeader() && !context.forwarded() ? replica.leader(group) : null;
    if (leader != null && !leader.equals(replica.self())) {
      return CompletableFuture.completedFuture(new Source.Remote(range, leader));
    }
    PartitionReader reader =
        new PartitionReader(
            replica,
            range,
            id,
            spec.isolation(),
            pump.waker(),
            this::otherReplica,
            pump.newSelection(id));
    if (spec.follow() && range.offset() <= reader.localEnd()) {
      return CompletableFuture.completedFuture(new Source.Local(reader));
    }
    // The local replica may lag behind acknowledged writes, so ask the leader for the end offset.
    return ends(range, LEADER_TRIES_MAX)
        .handle((ends, failure) -> {
          if (failure != null) {
            return new Source.Known(reader.fail(BrokerErrors.from(failure)));
          }
          if (range.offset() > ends.log) {
            return new Source.Known(reader.outOfRange());
          }
          if (!spec.follow()) {
            reader.stopAt(ends.readable);
          }
          return new Source.Local(reader);
        });
  }

  /** Returns the leader if it is another node, and otherwise a random other replica. */
  private @Nullable NodeId otherReplica(PartitionId id) {
    Replica replica = log.replica();
    RaftGroupId group = log.topics().raftGroup(id);
    List<NodeId> others = new ArrayList<>(replica.placement().replicas(group));
    others.remove(replica.self());
    if (context.forwarded() || others.isEmpty()) {
      return null;
    }
    NodeId leader = log.leaders().of(group);
    return leader != null && others.contains(leader)
        ? leader
        : others.get(ThreadLocalRandom.current().nextInt(others.size()));
  }

  private Source remote(FetchRange range, RaftGroupId group) {
    NodeId node = log.leaders().of(group);
    return node == null || context.forwarded()
        ? new Source.Known(
            FetchResult.failed(
                range, BrokerErrors.unavailable("this node has no replica of the partition")))
        : new Source.Remote(range, node);
  }

  private CompletableFuture<Ends> ends(FetchRange range, int tries) {
    List<OffsetQuery> queries =
        List.of(
            OffsetQuery.end(range.topic(), range.partition(), spec.isolation()),
            OffsetQuery.latest(range.topic(), range.partition()));
    return log.offsets()
        .list(queries, false, context.peers())
        .thenApply(found -> new Ends(found.getFirst().offset(), found.getLast().offset()))
        .exceptionallyCompose(failure ->
            tries > 1 && isRetriable(BrokerErrors.from(failure).code())
                ? CompletableFuture.runAsync(() -> {}, later)
                    .thenCompose(_ -> ends(range, tries - 1))
                : CompletableFuture.failedFuture(failure));
  }

  private static boolean isRetriable(ErrorCode code) {
    return code == ErrorCode.NOT_LEADER || code == ErrorCode.UNAVAILABLE;
  }
}
